# shellcheck shell=bash
# Reads and writes the product's version.

releases=nats-broker-app/src/test/resources/dev/natsbroker/app/upgrade/releases.txt

# Build metadata is left out, because the tag of an image cannot have a plus sign.
require_semantic() {
  local number='(0|[1-9][0-9]*)' word='(0|[1-9][0-9]*|[0-9]*[A-Za-z-][0-9A-Za-z-]*)' LC_ALL=C
  [[ $1 =~ ^$number\.$number\.$number(-$word(\.$word)*)?$ && ${1^^} != *SNAPSHOT ]] ||
    fail "'$1' is no version of a release: name a semantic version without '+' or SNAPSHOT, such as 1.2.3 or 2.0.0-rc.1"
}

version_at() {
  git show "$1:pom.xml" | sed -n 's,^  <version>\(.*\)</version>,\1,p'
}

# The commit $1 must lead to the release or pre-release $2.
require_snapshot() {
  [[ $(version_at "$1") == "${2%%-*}-SNAPSHOT" ]] ||
    fail "$1 has the version $(version_at "$1"), not ${2%%-*}-SNAPSHOT: name another version or commit, or run .ci/set-version"
}

last_release() {
  tail -n 1 "$releases" | cut -d ' ' -f 1
}

# Applies the script $2 of sed to those of the files $3... that match the expression $1.
edit_matching() {
  git grep -zlI -e "$1" -- "${@:3}" | xargs -0 -r sed -i "$2" || fail "nothing in ${*:3} matches '$1': adapt the scripts of .ci to that"
}

# Replaces the SNAPSHOT version of HEAD by $1 in the working tree. The chart's own version is never a SNAPSHOT.
write_version() {
  local old
  old=$(version_at HEAD | sed 's/-SNAPSHOT$//; s/\./\\./g')
  edit_matching "$old-SNAPSHOT" "s/\b$old-SNAPSHOT/$1/g" '*pom.xml' '*.md' helm/nats/Chart.yaml
  edit_matching "^version: $old$" "s/^version: .*/version: ${1%-SNAPSHOT}/" helm/nats/Chart.yaml
  edit_matching "chart: nats-$old$" "s/chart: nats-$old$/chart: nats-${1%-SNAPSHOT}/" helm/src/test/resources
}

# Makes the changes by which the tag of the release $1 differs from its parent.
write_release() {
  write_version "$1"
  edit_matching '^## Unreleased$' "s/^## Unreleased$/## $1/" CHANGELOG.md
}

# Begins the work on the release $1. A patch release stays in the last one's series, and so takes no step of the upgrade window.
begin_version() {
  local last added=" ${1%.*}" series
  last=$(last_release)
  [[ ${1%.*} != "${last%.*}" ]] || added=
  series="^\( *0\.1 .* ${last%.*}\)\( .*\)\?$"
  write_version "$1-SNAPSHOT"
  edit_matching "$series" "s/$series/\1$added/" '*/ReleaseNumber.java'
}
