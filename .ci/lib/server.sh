# shellcheck shell=bash
# Finds and starts the server that has been built.

version=$(sed -n '/<version>/{s/.*<version>\(.*\)<\/version>.*/\1/p;q}' pom.xml)
# What the check archives leaves: the archive with a runtime, unpacked.
packaged_server=nats-broker-app/target/with-runtime/nats-server-$version

# Whether its archive is there, and no part of the server is newer.
has_packaged_server() {
  local part archives=("nats-broker-app/target/nats-server-$version"-linux-*.tar.gz)
  for part in nats-server nats-broker-app/target/server/lib/*.jar; do
    [[ -f ${archives[0]} && ! $part -nt ${archives[0]} ]] || return 1
  done
}

# The packaged server has its start caches, which take minutes to make. It is also what users run.
launcher=./nats-server
! has_packaged_server || launcher=$packaged_server/bin/nats-server

# Sets folder to a temporary one. When the script ends, it stops its servers and removes the folder.
make_folder() {
  folder=$(mktemp -d)
  trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$folder" || true' EXIT # the last children of a browser may still be writing
}

# Starts the launcher's server with its log and its ports file in the directory $1, and sets pid and port.
start_server() {
  local folder=$1
  shift
  "$launcher" -a 127.0.0.1 -p -1 --ports_file_dir "$folder" -l "$folder/log" "$@" &
  pid=$!
  await_ports "$folder"
}

# shellcheck disable=SC2034 # not every caller needs the port
await_ports() {
  local file=$1/nats-server_$pid.ports
  for _ in {1..2400}; do
    if [[ -s $file ]] || ! kill -0 "$pid" 2>/dev/null; then break; fi
    sleep 0.05
  done
  [[ -s $file ]] || fail "the server has not started; its log: $(cat "$1/log")"
  port=$(sed -n 's/.*"nats:\/\/127.0.0.1:\([0-9]*\)".*/\1/p' "$file")
}
