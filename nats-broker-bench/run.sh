#!/usr/bin/env bash
# Benchmarks; docs/performance.md has their results. Builds what it needs, unless the first argument is --no-build.
# PEER is the path of the executable to compare with, e.g. that of a nats-server.
#   nats-broker-bench/run.sh load PEER [ROUNDS]       messages, requests and streams on our server, compared with another one
#   nats-broker-bench/run.sh cluster PEER [ROUNDS]    routes and replicated streams on three servers of each kind
#   nats-broker-bench/run.sh mqtt PEER [ROUNDS]       MQTT messages and sessions, compared with a nats-server and with Mosquitto
#   nats-broker-bench/run.sh footprint [ROUNDS]       startup time and memory
#   nats-broker-bench/run.sh tenants PEER [ROUNDS]    imports between accounts and WebSocket, compared with another server
#   nats-broker-bench/run.sh streams [STREAMS]        5000 streams on three servers: creation, idle cost, a restart
#   nats-broker-bench/run.sh restarts                 a Spring application on three servers that restart, die and hang in turn
#   nats-broker-bench/run.sh listeners [ROUNDS]       the overhead of Spring listeners over the plain client library
#   nats-broker-bench/run.sh outbox [ROUNDS]          the rate and the latency of the outbox, on an installed PostgreSQL
#   nats-broker-bench/run.sh log-app ADDRESS REPLICAS a Spring application that writes and reads a log, for commands on standard input
#   nats-broker-bench/run.sh jmh [PATTERN]            JMH benchmarks of decoder, subject index, encoder and stream files
# The first four need Linux, Python 3.8 or later and a C compiler, and take --only NAME,NAME, --scale FACTOR and --help.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
server=$root/nats-server
programs=$root/nats-broker-bench/src/main/python

usage() { sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2; }

build() {
  [[ $builds == no ]] || (cd "$root" && mvn -q -B -ntp -am -DskipTests "$@" >&2)
}

build_server() {
  build -pl nats-broker-app package
  [[ $builds == no ]] || "$server" --make-cache
}

# Sets jar and classpath. A jar, since class archives do not support directories.
build_benchmarks() {
  build -pl nats-broker-bench package dependency:build-classpath -Dmdep.outputFile=target/classpath -DincludeScope=runtime
  jar=$(ls -t "$root"/nats-broker-bench/target/nats-broker-bench-*.jar | head -n 1)
  classpath=$jar:$(cat "$root/nats-broker-bench/target/classpath")
}

builds=yes
if [[ ${1:-} == --no-build ]]; then
  builds=no
  shift
fi
[[ " $* " != *' --help '* ]] || builds=no
case ${1:-} in
  load | cluster)
    [[ $# -ge 2 ]] || usage
    build_server
    exec python3 -B "$programs/compare.py" "$1" "$server" "${@:2}" ;;
  mqtt)
    [[ $# -ge 2 ]] || usage
    build_server
    exec python3 -B "$programs/mqtt.py" "$server" "${@:2}" ;;
  footprint)
    build_server
    exec python3 -B "$programs/footprint.py" "$server" "${@:2}" ;;
  tenants)
    [[ $# -ge 2 ]] || usage
    build_benchmarks
    build_server
    exec java -cp "$classpath" dev.natsbroker.bench.LoadComparison "$server" "$2" "${3:-3}" ;;
  streams)
    build_benchmarks
    build_server
    exec java -cp "$classpath" dev.natsbroker.bench.faults.StreamsRound "$server" "${2:-5000}" ;;
  restarts)
    build_benchmarks
    build_server
    exec java -cp "$classpath" dev.natsbroker.bench.faults.RestartRound "$server" ;;
  listeners)
    build_benchmarks
    application=$jar:$(cat "$root/nats-spring-boot-starter/target/classpath")
    for benchmark in ListenerOverhead JetStreamListenerThroughput ContextStart; do
      java -cp "$classpath" -Dapplication.classpath="$application" "dev.natsbroker.bench.spring.$benchmark" "${2:-7}"
    done ;;
  outbox)
    build_benchmarks
    exec java -cp "$classpath" dev.natsbroker.bench.spring.OutboxThroughput "${2:-3}" ;;
  log-app)
    [[ $# -ge 3 ]] || usage
    build_benchmarks
    exec java -cp "$classpath" dev.natsbroker.bench.spring.LogApp "${@:2}" ;;
  jmh)
    build_benchmarks
    exec java -cp "$classpath" org.openjdk.jmh.Main -wi 3 -i 5 -w 1 -r 1 -f 1 "${2:-.*Benchmark.*}" ;;
  *) usage ;;
esac
