#!/usr/bin/env bash
# A cluster of real servers under load and faults; see docs/internals/reliability.md. Needs Linux, root, iproute2 and nftables.
#   nats-broker-bench/faults.sh [--no-build] [--seed=N] [--seconds=300] [--servers=3|5] [--payload=BYTES] [--faults=NAME,NAME]
# FAULTS_LAUNCHER names another launcher than that of this checkout.
# Exits with 0 if all guarantees held, with 1 if not, with 2 for an invalid argument, and with 77 if this machine cannot run it.
set -euo pipefail
cd "$(dirname "$0")/.."

# In its own namespaces the round reaches no other network, and the kernel removes its servers, networks and mounts however it ends.
# Its mounts are shared with the servers only, so that none of them keeps the disk of another one mounted.
isolated() {
  unshare --net --mount --pid --fork --kill-child --mount-proc \
    sh -ec 'mount -t tmpfs tmpfs /run; mount --make-shared /run; exec "$@"' sh "$@"
}

if ! problem=$(isolated sh -ec 'ip netns add probe; ip link add name hub type bridge; ip link add type veth
  ip netns exec probe nft add table ip probe; touch /run/boot; mount --bind /run/boot /proc/sys/kernel/random/boot_id' 2>&1); then
  echo "faults: cannot make network namespaces with a packet filter ($problem): run as root on Linux, with iproute2 and nftables" >&2
  exit 77
fi

build=(mvn -q -B -ntp -am -DskipTests -Dmaven.javadoc.skip)
classpath=(dependency:build-classpath -Dmdep.outputFile=target/classpath -DincludeScope=runtime)
if [[ ${1:-} == --no-build ]]; then
  shift
  [[ -f nats-broker-bench/target/classpath ]] || "${build[@]}" -pl nats-broker-bench test-compile "${classpath[@]}" >&2
else
  "${build[@]}" -pl nats-broker-bench,nats-broker-app package "${classpath[@]}" >&2
  ./nats-server --make-cache
fi

folder=$(mktemp -d -t nats-faults-XXXXXX)
status=0
isolated "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData \
  -cp "nats-broker-bench/target/classes:$(cat nats-broker-bench/target/classpath)" \
  dev.natsbroker.bench.faults.FaultRound "${FAULTS_LAUNCHER:-$PWD/nats-server}" "$folder" "$@" || status=$?
if [[ $status == 1 ]]; then
  tail -n 30 "$folder"/*.log >&2 || true
  echo "faults: the logs, states and disks of the servers are in $folder" >&2
else
  rm -r "$folder"
fi
exit "$status"
