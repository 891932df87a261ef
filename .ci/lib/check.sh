# shellcheck shell=bash
# What each check begins with: it runs in the root of the repository, and says what it needs.
# With CI=true and as root, a check installs what it lacks, and fails if that fails. Otherwise it only downloads into the cache, or is skipped.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

cache=${XDG_CACHE_HOME:-$HOME/.cache}/nats-broker
PATH=$cache/node/bin:$PATH:/usr/sbin:/sbin

fail() {
  echo "ci: $1" >&2
  exit 1
}

contains() {
  [[ " ${*:2} " == *" $1 "* ]]
}

# Reports that the check goes on without a part, for the list at the end of the run.
skip_part() {
  echo "ci: skipped: $1" >&2
  [[ -z ${CI_SKIPPED:-} ]] || echo "$1" >>"$CI_SKIPPED"
}

# Ends the check, with the status that Automake and others use for a skipped test.
skip() {
  skip_part "$1"
  exit 77
}

may_install() {
  [[ ${CI:-} == true && $(id -u) -eq 0 ]]
}

# Runs a command that uses APT. Checks in the background do so too, and APT fails at once if its lists or downloads are locked.
in_turn_for_apt() {
  mkdir -p "$cache"
  (
    flock 9
    "$@" 9>&- # a service that a package starts must not keep the lock
  ) 9>"$cache/apt.lock"
}

update_and_install() {
  apt-get update -qq || true # one unreachable source does not matter, and the next command notices if it does
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=600 -o Acquire::Retries=3 "$@" >/dev/null
}

# Returns 1 if it may not, or cannot, install packages of Debian.
install_packages() {
  may_install && command -v apt-get >/dev/null || return 1
  echo "ci: installing $*"
  in_turn_for_apt update_and_install "$@" || { sleep 10 && in_turn_for_apt update_and_install "$@"; } || fail "$* could not be installed"
}

# The same for conda-forge, into the directory $1 of the cache. That needs no rights, and changes nothing else on the machine.
install_from_conda() {
  local prefix=$cache/$1
  shift
  command -v micromamba >/dev/null || return 1
  mkdir -p "$cache"
  (
    flock 9 # a check in the background may want the same
    [[ ! -f $prefix/installed ]] || exit 0
    echo "ci: installing $* into $prefix"
    rm -rf "$prefix"
    timeout 600 micromamba create -y -q -p "$prefix" -c conda-forge "$@" >/dev/null && touch "$prefix/installed"
  ) 9>"$prefix.lock" && return
  ! may_install || fail "$* could not be installed"
  return 1
}

# Takes programs, each as NAME or as NAME=PACKAGE if Debian's package has another name. Sets missing to the packages that it lacks.
provide() {
  local each
  missing=()
  for each in "$@"; do
    command -v "${each%=*}" >/dev/null || missing+=("${each#*=}")
  done
  [[ ${#missing[@]} -eq 0 ]] || install_packages "${missing[@]}"
}

need() {
  provide "$@" || skip "needs ${missing[*]}: install that, or run as root with CI=true"
}

need_node() {
  has_node || install_from_conda node 'nodejs>=26' || true
  hash -r
  has_node || fail "Node.js 26 or later is needed, with npm: install it, or micromamba to fetch it"
}

has_node() {
  command -v npm >/dev/null && node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}

# Prints the home of the java on the PATH if that is the shim of a version manager, or the stub of macOS.
home_behind_shim() {
  local java
  java=$(readlink -f "$(command -v java)") && [[ ! -f ${java%/bin/java}/release ]] || return 0
  java -XshowSettings:properties -version </dev/null 2>&1 | sed -n 's/^  *java\.home = //p' || true
}

# Prints the home of a JDK (not JRE) of version 25, or nothing.
find_jdk() {
  local home
  for home in ${JAVA_HOME:+"$JAVA_HOME"} /usr/lib/jvm/* /opt/java/* /opt/jdk* "$HOME"/.sdkman/candidates/java/* "$cache/jdk/lib/jvm" "$(home_behind_shim)"; do
    if [[ -x $home/bin/javac && ! -L $home ]] && grep -qs '^JAVA_VERSION="25[."]' "$home/release"; then echo "$home" && return; fi
  done
}

# Sets jdk to the oldest version that the server runs on, which is also that of its archives and images.
need_jdk() {
  if [[ -z $(find_jdk) || $(find_jdk) == "$cache"/* ]]; then install_from_conda jdk openjdk=25 || true; fi
  jdk=$(find_jdk)
  [[ -n $jdk ]] || fail "JDK 25 is needed: install it, or micromamba to fetch it"
}

# Neither Debian nor conda-forge has this version, so it comes from Maven Central.
need_maven() {
  local version=3.10.3 work
  local sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
  ! has_maven || return 0
  PATH=$cache/maven/bin:$PATH
  ! has_maven || return 0
  provide curl || fail "Maven 3.10 or later is needed: install it, or curl to fetch it"
  echo "ci: installing Maven into $cache/maven" >&2
  mkdir -p "$cache"
  work=$(mktemp -d "$cache/maven.XXXXXX")
  curl -fsSL --retry 3 -o "$work/archive" "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$version/apache-maven-$version-bin.tar.gz" &&
    sha512sum --check --status - <<<"$sha512  $work/archive" && tar -xzf "$work/archive" -C "$work" &&
    rm -rf "$cache/maven" && mv "$work/apache-maven-$version" "$cache/maven" || true
  rm -rf "$work"
  hash -r
  has_maven || fail "Maven 3.10 or later is needed, and could not be downloaded: install it"
}

has_maven() {
  [[ $(JAVA_HOME=$jdk mvn -B --version 2>/dev/null) =~ Apache\ Maven\ (3\.[1-9][0-9]|[4-9])\. ]]
}

# Runs Maven as a user does, after need_jdk.
maven_with_analysis() {
  command -v mvn >/dev/null || need_maven
  JAVA_HOME=$jdk PATH=$jdk/bin:$PATH mvn -B -ntp "$@"
}

# The same without Error Prone and NullAway, which the check analysis runs once for all.
maven() {
  maven_with_analysis -P '!analysis' "$@"
}
