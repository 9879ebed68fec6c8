#!/bin/sh
# Prints the path of a Helm that the chart is tested with. Usage: helm.sh 4, helm.sh 3, or helm.sh 3.14.
#
# It comes from conda-forge if micromamba is installed. Otherwise 4 and 3 are built, in the version that their go.mod
# names, and for 3.14 nothing is printed. The programs are kept in the user's cache.
set -eu
bin="${XDG_CACHE_HOME:-$HOME/.cache}/carrel/bin"
case $1 in
  4) minor=4.2 ;;
  3) minor=3.19 ;;
  *) minor=$1 ;;
esac
place=$bin/helm-$minor
if [ -x "$place/bin/helm" ] || { command -v micromamba > /dev/null &&
  micromamba create --yes --quiet --prefix "$place" --channel conda-forge "kubernetes-helm=$minor" >&2; }; then
  echo "$place/bin/helm"
  exit
fi
case $1 in *.*) exit 0 ;; esac
cd "$(dirname "$0")/helm$1"
helm="$bin/helm$1-$(cat go.mod go.sum | cksum | cut -d' ' -f1)"
if [ ! -x "$helm" ]; then
  PATH=$(../go.sh):$PATH
  mkdir -p "$bin"
  echo "building Helm $1, once" >&2
  CGO_ENABLED=0 go build -trimpath -ldflags '-s -w' -o "$helm.part" "helm.sh/helm/v$1/cmd/helm" >&2
  mv "$helm.part" "$helm"
fi
echo "$helm"
