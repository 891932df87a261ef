#!/usr/bin/env bash
# Makes the certificates of ServerNameTest again, in this folder. Needs openssl 3. They share one key, are valid for 30 years,
# and are of no use outside of these tests. The key of the authority is thrown away.
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
days=10957

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout "$work/ca-key.pem" -out ca.pem -days $days -subj '/CN=Names CA'
openssl genpkey -out key.pem -algorithm EC -pkeyopt ec_paramgen_curve:P-256

certificate() { # FILE COMMON-NAME [ALTERNATIVE NAMES]
  printf 'basicConstraints=CA:FALSE\n%s\n' "${3:+subjectAltName=$3}" >"$work/extensions"
  openssl req -new -key key.pem -subj "/CN=$2" |
    openssl x509 -req -CA ca.pem -CAkey "$work/ca-key.pem" -days $days -extfile "$work/extensions" -out "$1.pem"
}

certificate names unused.test 'DNS:nats.test,DNS:*.wild.test,DNS:nats_1,DNS:hub.1ns,DNS:Mixed.Test'
certificate addresses addresses 'IP:127.0.0.1,IP:::1'
certificate common-name nats.test
certificate other other.test 'DNS:other.test'
certificate localhost localhost 'DNS:localhost'
