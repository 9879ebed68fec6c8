"""Runs all checks of scim2-tester against the node at CARREL_URL, with the token in CARREL_TOKEN."""

import os
import sys

from httpx2 import Client
from scim2_client.engines.httpx2 import SyncSCIMClient
from scim2_tester import Status, check_server

headers = {"authorization": f"Bearer {os.environ['CARREL_TOKEN']}"}
http = Client(base_url=f"{os.environ['CARREL_URL']}/scim/v2", headers=headers, timeout=60, trust_env=False)
results = check_server(SyncSCIMClient(http))
failed = [result for result in results if result.status not in (Status.SUCCESS, Status.COMPLIANT)]
for result in failed:
    print(result.status.name, result.resource_type, result.title, result.reason)
print(f"scim2-tester passed {len(results) - len(failed)} of {len(results)} checks")
sys.exit(bool(failed) or {result.resource_type for result in results} != {None, "User", "Group"})
