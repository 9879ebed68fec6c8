"""Encrypted backups in MinIO with Object Lock, in Azurite, and over the XML API of Google Cloud Storage."""

import json
from base64 import b64encode

import boto3
import pytest
from azure.storage.blob import BlobServiceClient
from botocore.exceptions import ClientError

from ground import PORTS, PROGRAM, need, run
from library import Library

pytestmark = pytest.mark.nightly
USER, SECRET = "library", "only-for-this-test"


def save_and_restore(ground, scheme, env):
    library, env = Library(ground), env | {"CARREL_BACKUP_KEY_FILE": ground.file("key", run("age-keygen"))}
    old, new = (f"{scheme}://backups/campus/{name}.backup.age" for name in ["monday", "tuesday"])
    for place in [old, new]:
        library.first.command("admin", "backup", "save", place, "--keep", 1, env=env)
    assert "already exists" in library.first.command("admin", "backup", "save", new, env=env, code=2)
    assert "does not exist" in run(PROGRAM, "backup", "verify", old, env=env, code=1)
    run(PROGRAM, "restore", "--backup", new, "--dir", ground.folder / "restored", env=env)
    assert "50 seats" in run(PROGRAM, "recover", "--dir", ground.folder / "restored", "--survey")


@pytest.fixture
def minio(ground):
    need("minio")
    port, env = next(PORTS), {"MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_UPDATE": "off"}
    ground.start("minio", "server", "objects", "--quiet", "--address", f"127.0.0.1:{port}", port=port, env=env)
    keys = {"aws_access_key_id": USER, "aws_secret_access_key": SECRET, "region_name": "us-east-1"}
    return boto3.client("s3", endpoint_url=f"http://127.0.0.1:{port}", **keys)


def test_s3_with_object_lock(ground, minio):
    minio.create_bucket(Bucket="backups", ObjectLockEnabledForBucket=True)
    lock = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 1}}}
    minio.put_object_lock_configuration(Bucket="backups", ObjectLockConfiguration=lock)
    env = {"AWS_ENDPOINT_URL": minio.meta.endpoint_url, "AWS_ACCESS_KEY_ID": USER, "AWS_SECRET_ACCESS_KEY": SECRET}
    save_and_restore(ground, "s3", env | {"AWS_CHECKSUM_ALGORITHM": "sha256"})
    [pruned] = minio.list_object_versions(Bucket="backups", Prefix="campus/monday")["Versions"]
    with pytest.raises(ClientError, match="WORM"):
        minio.delete_object(Bucket="backups", Key=pruned["Key"], VersionId=pruned["VersionId"])


def test_google_cloud_storage(ground, minio):
    """Google's XML API has the calls of S3, so an open bucket of MinIO answers them. This tests no credentials."""
    minio.create_bucket(Bucket="backups")
    rule = {
        "Effect": "Allow",
        "Principal": "*",
        "Action": "s3:*",
        "Resource": ["arn:aws:s3:::backups", "arn:aws:s3:::backups/*"],
    }
    minio.put_bucket_policy(Bucket="backups", Policy=json.dumps({"Version": "2012-10-17", "Statement": [rule]}))
    account = json.dumps({"private_key": "", "private_key_id": "", "client_email": "", "disable_oauth": True})
    save_and_restore(ground, "gs", {"GOOGLE_BASE_URL": minio.meta.endpoint_url, "GOOGLE_SERVICE_ACCOUNT_KEY": account})


def test_azure_blob_storage(ground):
    need("azurite-blob")
    port, key = next(PORTS), b64encode(SECRET.encode()).decode()
    flags = ["--blobPort", port, "--skipApiVersionCheck", "--disableTelemetry"]
    ground.start("azurite-blob", *flags, port=port, env={"AZURITE_ACCOUNTS": f"{USER}:{key}"})
    url = f"http://127.0.0.1:{port}/{USER}"
    BlobServiceClient(url, {"account_name": USER, "account_key": key}).create_container("backups")
    env = {"AZURE_STORAGE_ENDPOINT": url, "AZURE_STORAGE_ACCOUNT_NAME": USER, "AZURE_STORAGE_ACCOUNT_KEY": key}
    save_and_restore(ground, "az", env)
