# shellcheck shell=bash
# What the checks share that run the server on another platform. They set folder, which gets the server's files.
# shellcheck disable=SC2154
source .ci/lib/debian.sh

# Unpacks Debian's packages $3... for the processor $2 into the directory $1, unless they are there.
need_unpacked() {
  [[ ! -f $1/installed ]] || return 0
  need apt-get=apt
  [[ -r $debian_keyring ]] || install_packages debian-archive-keyring || skip "needs debian-archive-keyring: install that, or run as root with CI=true"
  in_turn_for_apt unpack_packages "$@" && return
  ! may_install || fail "${*:3} could not be unpacked"
  skip "needs ${*:3} for $2 from Debian $debian_suite, which could not be unpacked"
}

unpack_packages() {
  local root=$1 work=$1/download package link
  [[ ! -f $root/installed ]] || return 0 # another run was first
  echo "ci: unpacking ${*:3} into $root"
  rm -rf "$root"
  download_debian "${@:2}" >/dev/null || return 1
  for package in "$work/apt-$2"/archives/*.deb; do dpkg -x "$package" "$root" || return 1; done
  find "$root" -type l -lname '/*' | while read -r link; do ln -sfn "$root$(readlink "$link")" "$link"; done
  rm -rf "$work" && touch "$root/installed"
}

need_built_server() {
  [[ -f nats-broker-app/target/server/lib/nats-broker-app-thin.jar ]] || fail "the server has not been built: run mvn -DskipTests package"
}

# Writes nats.conf, whose paths are relative to the folder. The timeouts allow for an emulator on a busy machine.
configure_server() {
  cp nats-broker/src/test/resources/tls/{ca,server-ec,server-ec-key}.pem "$folder"
  export PASSWORD=grün-42
  cat >"$folder/nats.conf" <<'END'
listen: "127.0.0.1:-1"
log_file: log
tls { cert_file: server-ec.pem, key_file: server-ec-key.pem, handshake_first: true, timeout: 60 }
authorization { user: app, password: $PASSWORD, timeout: 60 }
jetstream { store_dir: "Aufträge" }
END
}

fail_with_log() {
  fail "$1; the server's output: $(cat "$folder/output" "$folder/log" 2>&1)"
}

require_in_log() {
  grep -qE "$1" "$folder/log" || fail_with_log "the log lacks '$1'"
}

# Waits for the server with the process id $1, and connects to it.
connect() {
  local deadline=$((SECONDS + 300)) port
  until grep -qs 'Server is ready' "$folder/log"; do
    { kill -0 "$1" 2>/dev/null && ((SECONDS < deadline)); } || fail_with_log "the server has not started"
    sleep 0.2
  done
  port=$(sed -n 's/.*Listening for client connections on 127.0.0.1:\([0-9]*\).*/\1/p' "$folder/log")
  coproc client { exec openssl s_client -quiet -verify_quiet -verify_return_error -CAfile "$folder/ca.pem" -connect "127.0.0.1:$port" 2>&1; }
  printf 'CONNECT {"verbose":false,"user":"app","pass":"%s"}\r\nSUB reply 1\r\n' "$PASSWORD" >&"${client[1]}"
}

# Sends $2 to the subject $1, and requires $3 in the reply.
request() {
  local line='' last=nothing
  printf 'PUB %s reply %d\r\n%s\r\n' "$1" "${#2}" "$2" >&"${client[1]}"
  until [[ $line == '{'* ]]; do
    read -r -t 120 -u "${client[0]:-}" line || fail_with_log "no reply on $1 after $last"
    last=$line
  done
  [[ $line == *"$3"* ]] || fail_with_log "the reply on $1 lacks $3: $line"
}

store_message() {
  request '$JS.API.STREAM.CREATE.ORDERS' '{"name":"ORDERS","subjects":["orders"],"storage":"file"}' '"created"'
  request orders hello '"seq":1'
  [[ -d $folder/Aufträge/jetstream ]] || fail "the store is not in Aufträge: $(ls "$folder")"
}

read_message() {
  request '$JS.API.STREAM.MSG.GET.ORDERS' '{"seq":1}' "\"$(printf hello | base64)\""
}
