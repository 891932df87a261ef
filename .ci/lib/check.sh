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

# The console needs a newer Node.js than Debian 12 has.
need_node() {
  has_node || install_from_conda node 'nodejs>=22.12' || install_packages nodejs npm || true
  hash -r
  has_node || fail "Node.js 20.19, 22.12 or later is needed, with npm: install it"
}

has_node() {
  command -v npm >/dev/null &&
    node -e 'const [a, b] = process.versions.node.split(".").map(Number); process.exit(a > 22 || a == 22 && b >= 12 || a == 20 && b >= 19 ? 0 : 1)'
}

# Prints the home of the java on the PATH if that is the shim of a version manager, or the stub of macOS.
home_behind_shim() {
  local java
  java=$(readlink -f "$(command -v java)") && [[ ! -f ${java%/bin/java}/release ]] || return 0
  java -XshowSettings:properties -version </dev/null 2>&1 | sed -n 's/^  *java\.home = //p' || true
}

# Prints the home of the newest JDK (not JRE) whose major version is from $1 to $2, or nothing.
find_jdk() {
  local home major
  for home in ${JAVA_HOME:+"$JAVA_HOME"} /usr/lib/jvm/* /opt/java/* /opt/jdk* "$HOME"/.sdkman/candidates/java/* "$cache/jdk/lib/jvm" "$(home_behind_shim)"; do
    [[ -x $home/bin/javac && -r $home/release && ! -L $home ]] || continue
    major=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
    if ((${major:-0} >= $1 && ${major:-0} <= $2)); then echo "$major $home"; fi
  done | sort -rn -s -k 1,1 | sed -n '1s/^[0-9]* //p'
}

# Sets jdk17, the oldest version that the server runs on.
need_jdk17() {
  [[ -n $(find_jdk 17 17) ]] || install_packages openjdk-17-jdk-headless || true
  jdk17=$(find_jdk 17 17)
  [[ -n $jdk17 ]] || fail "JDK 17 is needed: install it, or run as root with CI=true"
}

# Sets newest to a JDK of version $1 or later, or returns 1.
provide_jdk() {
  if [[ -z $(find_jdk "$1" 999) || $(find_jdk "$1" 999) == "$cache"/* ]] && may_install; then
    install_from_conda jdk openjdk=25 || true
  fi
  newest=$(find_jdk "$1" 999)
  [[ -n $newest ]]
}

need_jdk() {
  provide_jdk "$1" || skip "needs JDK $1 or later: install it, or run as root with CI=true and micromamba"
}

# Runs Maven on the JDK $1.
maven() {
  local home=$1
  shift
  provide mvn=maven || fail "Maven 3.8 or later is needed: install it, or run as root with CI=true"
  JAVA_HOME=$home PATH=$home/bin:$PATH mvn -B -ntp "$@"
}
