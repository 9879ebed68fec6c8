#!/usr/bin/env bash
# Writes everything of a release into dist/: build.sh [FOLDER WITH THE PROGRAMS]
# SIGNING_KEY names a private SSH key, which signs the checksums.
set -euo pipefail
cd "$(dirname "$0")/.."
programs=${1:-${CARGO_TARGET_DIR:-target}/release}
version=$("$programs/carrel" --version | cut -d' ' -f2)
name=carrel-$version-linux-$(uname -m)
root=dist/root
rm -rf dist
mkdir -p dist/debug $root/usr/{bin,lib/sysusers.d} \
  $root/usr/share/{man/man1,doc/carrel,bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d}

for program in carrel kubectl-carrel; do
  objcopy --only-keep-debug "$programs/$program" dist/debug/$program.debug
  objcopy --strip-all --add-gnu-debuglink=dist/debug/$program.debug "$programs/$program" $root/usr/bin/$program
done
ln -s kubectl-carrel $root/usr/bin/kubectl_complete-carrel
"$programs/carrel" completions bash > $root/usr/share/bash-completion/completions/carrel
"$programs/carrel" completions zsh > $root/usr/share/zsh/vendor-completions/_carrel
"$programs/carrel" completions fish > $root/usr/share/fish/vendor_completions.d/carrel.fish
"$programs/carrel" manuals $root/usr/share/man/man1
gzip -9n $root/usr/share/man/man1/*
cp -r LICENSE docs/*.md packages/{proxies,compose} $root/usr/share/doc/carrel
install -D -m 644 -t $root/usr/lib/systemd/system packages/systemd/*
install -D -m 755 -t $root/usr/libexec packages/carrel-backup
install -D -m 600 -t $root/etc/carrel packages/carrel.env
echo 'u carrel - "Carrel seat reservations" /var/lib/carrel' > $root/usr/lib/sysusers.d/carrel.conf

tar -czf "dist/$name.tar.gz" --owner=0 --group=0 -C $root usr etc
tar -czf "dist/$name-debug.tar.gz" --owner=0 --group=0 -C dist/debug .
cargo deb --quiet --package carrel-node --no-build --no-strip --compress-system --fast --output dist/
cargo generate-rpm --package node --payload-compress gzip --output dist/
"$(e2e/tools/helm.sh 4)" package charts/carrel --destination dist

images/build.sh "$programs"
for engine in buildah podman docker; do command -v $engine > /dev/null && break; done
for image in carrel carrel-postgres; do
  archive=dist/$image-$version-image.tar
  case $engine in
    buildah) buildah push --quiet "localhost/$image:$version" "docker-archive:$archive:localhost/$image:$version" ;;
    *) $engine save --output "$archive" "localhost/$image:$version" ;;
  esac
done

# The lock files name every library of the programs and of the page.
install -D -t dist/locks Cargo.lock node/web/package-lock.json
SYFT_CHECK_FOR_APP_UPDATE=false syft scan --quiet dir:dist/locks --source-name carrel --source-version "$version" \
  --select-catalogers -file --output "cyclonedx-json=dist/carrel-$version.cdx.json"
cp packages/UPGRADING.md dist/

cd dist
rm -rf root debug locks
sums=$(sha256sum -- *)
echo "$sums" > SHA256SUMS
if [[ -n ${SIGNING_KEY:-} ]]; then
  ssh-keygen -q -Y sign -n carrel-release -f "$SIGNING_KEY" SHA256SUMS
else
  echo "The checksums are not signed, because SIGNING_KEY is not set." >&2
fi
du -h -- *
