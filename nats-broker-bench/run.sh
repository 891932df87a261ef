#!/usr/bin/env bash
# Benchmarks; docs/reference/performance.md has their results. Builds what it needs, unless the first argument is --no-build.
# PEER is the path of the executable to compare with, e.g. that of a nats-server.
#   nats-broker-bench/run.sh steady PEER              latency and cost at fixed rates, with TLS and through restarts, compared with a nats-server
#   nats-broker-bench/run.sh load PEER [ROUNDS]       messages, requests and streams on our server, compared with another one
#   nats-broker-bench/run.sh cluster PEER [ROUNDS]    routes and replicated streams on three servers of each kind
#   nats-broker-bench/run.sh mqtt PEER [ROUNDS]       MQTT messages and sessions, compared with a nats-server and with Mosquitto
#   nats-broker-bench/run.sh distance PEER [ROUNDS]   the copy of a stream to a server that is 80 ms away, compared with a nats-server
#   nats-broker-bench/run.sh footprint [ROUNDS]       startup time and memory
#   nats-broker-bench/run.sh ceiling                  the time of the threads and locks that all cores share, and the rate that it allows
#   nats-broker-bench/run.sh cost LAUNCHER [ROUNDS]   the cost of server and starter beside another build; marks what costs over a tenth more
#   nats-broker-bench/run.sh release [ROUNDS]         the same beside the last release, which it builds with Git
#   nats-broker-bench/run.sh plot SVG JSON...         latency by percentile, from the runs that steady has saved
#   nats-broker-bench/run.sh soak [MINUTES]           an hour of streams, consumers and connections that come and go; memory must be level
#   nats-broker-bench/run.sh logins [ROUNDS]          1000 clients with bcrypt passwords return after a restart
#   nats-broker-bench/run.sh accounts PEER [ROUNDS]   the push of an account JWT and a first login, with few and with many accounts, compared with a nats-server
#   nats-broker-bench/run.sh tenants PEER [ROUNDS]    imports between accounts and WebSocket, compared with another server
#   nats-broker-bench/run.sh streams [STREAMS]        5000 streams on three servers: creation, idle cost, a restart
#   nats-broker-bench/run.sh restarts                 a Spring application on three servers that restart, die and hang in turn
#   nats-broker-bench/run.sh listeners [ROUNDS]       the overhead of Spring listeners over the plain client library
#   nats-broker-bench/run.sh reactive [ROUNDS]        the reactive templates beside the blocking ones, and the cost of idle consumers
#   nats-broker-bench/run.sh outbox [ROUNDS]          the rate and the latency of the outbox, on an installed PostgreSQL
#   nats-broker-bench/run.sh kafka [ROUNDS]           a Spring application that writes and reads one log, compared with Apache Kafka
#   nats-broker-bench/run.sh log-app ADDRESS REPLICAS that application alone, for commands on standard input
#   nats-broker-bench/run.sh jmh [PATTERN]            JMH benchmarks of decoder, subject index, encoder and stream files
# The first nine need Linux, Python 3.8 or later and a C compiler, and take --only NAME,NAME, --scale FACTOR and --help; ceiling also needs a JDK.
# steady, cost and release also need OpenSSL and its headers. plot needs only Python, and takes --only.
# kafka, logins and accounts need Linux and Python, and take these too. soak needs Linux, Python and a JDK, and takes --help.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
server=$root/nats-server
programs=$root/nats-broker-bench/src/main/python
releases=$root/nats-broker-app/src/test/resources/dev/natsbroker/app/upgrade/releases.txt

usage() { sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2; }

build() {
  [[ $builds == no ]] || (cd "$root" && mvn -q -B -ntp -am -DskipTests "$@" </dev/null >&2)
}

build_server() {
  build -pl nats-broker-app package
  [[ $builds == no ]] || "$server" --make-cache
}

build_server_and_application() {
  [[ $builds == no ]] || build_benchmarks test
  build_server
}

# Sets version and launcher to those of the last release, whose checkout stays in the cache.
build_last_release() {
  local commit checkout
  read -r version commit < <(tail -n 1 "$releases")
  checkout=${XDG_CACHE_HOME:-$HOME/.cache}/nats-broker/benchmarked/$commit
  launcher=$checkout/nats-server
  [[ $builds == yes || ! -x $launcher ]] || return 0
  [[ -d $checkout ]] || git clone -q --no-checkout "$root" "$checkout"
  git -C "$checkout" checkout -q --force --detach "$commit"
  root=$checkout server=$launcher builds=yes build_server_and_application
}

# Sets jar and classpath, with the libraries of a Maven scope. A jar, since class archives do not support directories.
build_benchmarks() {
  local scope=${1:-runtime} file=target/classpath${1:+-$1}
  build -pl nats-broker-bench package dependency:build-classpath -Dmdep.outputFile="$file" -DincludeScope="$scope"
  jar=$(ls -t "$root"/nats-broker-bench/target/nats-broker-bench-*.jar | head -n 1)
  classpath=$jar:$(cat "$root/nats-broker-bench/$file")
}

# Prints the Java for the applications of a comparison, and for Kafka: that of JAVA_HOME, or else the newest one installed.
newest_java() {
  local release
  release=$(grep -sH '^JAVA_VERSION=' "${JAVA_HOME:-/nonexistent}/release" || grep -sH '^JAVA_VERSION=' /usr/lib/jvm/*/release | sort -t'"' -k2 -V | tail -n 1) || true
  if [[ -n $release ]]; then echo "${release%%/release:*}/bin/java"; else echo java; fi
}

run_module() {
  PYTHONPATH=$programs exec python3 -B -m "$@"
}

builds=yes
if [[ ${1:-} == --no-build ]]; then
  builds=no
  shift
fi
[[ " $* " != *' --help '* ]] || builds=no
case ${1:-} in
  steady)
    [[ $# -ge 2 ]] || usage
    build_server
    run_module steady "$server" "${@:2}" ;;
  plot)
    run_module steady.plot "${@:2}" ;;
  load | cluster)
    [[ $# -ge 2 ]] || usage
    build_server
    exec python3 -B "$programs/compare.py" "$1" "$server" "${@:2}" ;;
  cost)
    [[ $# -ge 2 ]] || usage
    build_server_and_application
    run_module cost "$server" "$(newest_java)" "${@:2}" ;;
  release)
    [[ " $* " != *' --help '* ]] || exec "$0" cost --help
    build_server_and_application
    build_last_release
    echo "the peer is $version, $launcher"
    run_module cost "$server" "$(newest_java)" "$launcher" "${@:2}" ;;
  mqtt | distance | accounts)
    [[ $# -ge 2 ]] || usage
    build_server
    exec python3 -B "$programs/$1.py" "$server" "${@:2}" ;;
  footprint | ceiling | soak | logins)
    build_server
    exec python3 -B "$programs/$1.py" "$server" "${@:2}" ;;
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
  reactive)
    build_benchmarks
    exec java -cp "$classpath" dev.natsbroker.bench.spring.ReactiveCost "${2:-7}" ;;
  outbox)
    build_benchmarks
    exec java -cp "$classpath" dev.natsbroker.bench.spring.OutboxThroughput "${2:-3}" ;;
  kafka)
    build_benchmarks test
    build_server
    exec python3 -B "$programs/kafka.py" "$server" "$(newest_java)" "$classpath" "${@:2}" ;;
  log-app)
    [[ $# -ge 3 ]] || usage
    build_benchmarks test
    exec "$(newest_java)" -cp "$classpath" dev.natsbroker.bench.spring.LogApp "${@:2}" ;;
  jmh)
    build_benchmarks
    exec java -cp "$classpath" org.openjdk.jmh.Main -wi 3 -i 5 -w 1 -r 1 -f 1 "${2:-.*Benchmark.*}" ;;
  *) usage ;;
esac
