#!/usr/bin/env bash
# Runs the test scenarios: run.sh [--short | STORY...]. They run on the cluster of KUBECONFIG if that is set; its pods and
# DNS names must be reachable from here. Otherwise they run on kind, if it and a container engine are installed, or on
# localkube. A localkube or kind cluster that this script has started is stopped at the end.
#
# The short form uses debug builds, all others use release builds. CARREL_E2E_PROFILE=release or =debug overrides this.
# CARREL_E2E_PROGRAMS: a folder with carrel and carrel-operator, which are compiled here otherwise.
# LOCALKUBE_KUBERNETES: the minor that localkube runs, such as 1.33.
set -euo pipefail
cd "$(dirname "$0")/.."
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
profile=release
[[ " $* " != *' --short '* ]] || profile=debug
profile=${CARREL_E2E_PROFILE:-$profile}
programs=$(realpath -m "${CARREL_E2E_PROGRAMS:-$target/$profile}")
version=$(sed -n 's/^appVersion: //p' charts/carrel/Chart.yaml)
localkube=$PWD/e2e/localkube/localkube
ends=()
end() { for (( at = ${#ends[@]} - 1; at >= 0; at-- )); do ${ends[at]} || true; done; }
trap end EXIT
# The scenarios run in the background, so that this script handles signals at once and cleans up.
trap 'kill "${telling:-}" 2>/dev/null; exit 1' INT TERM

# This builds everything first, because nothing else can be reached from the cluster's network.
what=(--bin carrel --bin carrel-operator --bin carrel-e2e --bin kubectl-carrel)
[[ -z ${CARREL_E2E_PROGRAMS:-} ]] || what=(--bin carrel-e2e --bin kubectl-carrel)
case $profile in
  release) what+=(--release) ;;
  # In CI this runs after the tests. With --tests it uses the same features, so that nothing is compiled again.
  debug) [[ -z ${CI:-} ]] || what+=(--tests) ;;
  *) echo "run.sh: $profile is neither release nor debug" >&2; exit 2 ;;
esac
cargo build --locked "${what[@]}"
stories=$target/$profile/carrel-e2e
# Only one story needs the programs of an earlier release, and they take minutes to build.
released=
if [[ $("$stories" --list "$@") = *from-release* ]]; then
  released=$(node/tests/released/build.sh carrel carrel-operator)
fi
ground=localkube
if [[ -n ${KUBECONFIG:-} ]]; then
  ground=given
elif command -v kind >/dev/null && { command -v docker || command -v podman; } >/dev/null; then
  ground=kind
else
  # This also installs the tools that build images.
  $localkube deps
fi
helm=$(e2e/tools/helm.sh "${CARREL_E2E_HELM_VERSION:-4}")
images/build.sh "$programs"
# The same image under another name, which Kubernetes treats as a new image in an upgrade.
images=("localhost/carrel:$version" "localhost/carrel-postgres:$version")
next=localhost/carrel:$version-next
for engine in buildah podman docker; do command -v $engine >/dev/null && break; done
$engine tag "localhost/carrel:$version" "$next"
images+=("$next")
if [[ -n $released ]]; then
  CARREL_IMAGE_TAG=$version-released images/build.sh "$released"
  images+=("localhost/carrel:$version-released")
fi

inside=()
if [[ $ground = given ]]; then
  images/load.sh "${images[@]}"
elif [[ $ground = kind ]]; then
  export KUBECONFIG=$target/e2e/kind.kubeconfig
  mkdir -p "$(dirname "$KUBECONFIG")"
  kind create cluster --name carrel-e2e --config manifests/kind/cluster.yaml --kubeconfig "$KUBECONFIG"
  ends+=("kind delete cluster --name carrel-e2e")
  images/load.sh "${images[@]}"
  # The scenarios run in the network of a kind node, with the cluster's DNS.
  pid=$(docker inspect --format '{{.State.Pid}}' carrel-e2e-control-plane)
  kind get kubeconfig --name carrel-e2e --internal > "$KUBECONFIG"
  echo "nameserver $(kubectl --namespace kube-system get service kube-dns --output jsonpath='{.spec.clusterIP}')" \
    > "$(dirname "$KUBECONFIG")/resolv.conf"
  # shellcheck disable=SC2016 # The inner shell expands its own arguments.
  inside=(sudo --preserve-env nsenter --net --target "$pid" unshare --mount sh -c
    'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$(dirname "$KUBECONFIG")/resolv.conf")
else
  if ! $localkube is-up; then
    ends+=("$localkube down")
    $localkube up 3
  elif [[ -n ${LOCALKUBE_KUBERNETES:-} && $($localkube exec kubelet --version) != *" v$LOCALKUBE_KUBERNETES."* ]]; then
    echo "run.sh: the running localkube is not Kubernetes $LOCALKUBE_KUBERNETES; localkube down ends it" >&2
    exit 1
  fi
  unset KUBECONFIG
  images/load.sh "${images[@]}"
  export CARREL_E2E_LOCALKUBE=$localkube
  inside=("$localkube" exec)
fi
export CARREL_E2E_PLUGIN=$target/$profile/kubectl-carrel
export CARREL_E2E_HELM=$helm CARREL_E2E_BUILD=$profile
# The short form does not measure speed. Long timeouts avoid elections that are caused only by a busy processor.
calm=()
[[ " $* " != *' --short '* ]] || for value in heartbeatMs=200 electionMinMs=1000 electionMaxMs=2000; do
  calm+=(--set "raft.$value")
done
"${inside[@]}" "$stories" --dumps "$target/e2e" "${calm[@]}" "$@" &
telling=$!
wait $telling
