# shellcheck shell=bash disable=SC2154 # the caller sets work
# Takes today's packages of Debian for either processor, without a registry of images. Nothing is installed on this machine.

debian_suite=trixie
debian_keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Runs APT for the processor $1, as if no package were installed.
apt_for() {
  local state=$work/apt-$1
  apt-get -qq -o "APT::Architecture=$1" -o "APT::Architectures=$1" -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o "Dir::State=$state" -o Dir::State::status=/dev/null -o "Dir::Cache=$state" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Retries=3 "${@:2}"
}

# Downloads the packages $2... for the processor $1, with all that they depend on, into $work/apt-$1/archives.
download_debian() {
  mkdir -p "$work/apt-$1"/{lists,archives}/partial
  cat >"$work/apt-$1/sources.list" <<SOURCES
deb [signed-by=$debian_keyring] http://deb.debian.org/debian $debian_suite main
deb [signed-by=$debian_keyring] http://deb.debian.org/debian-security $debian_suite-security main
SOURCES
  apt_for "$1" update --error-on=any &&
    apt_for "$1" install --download-only --no-install-recommends "${@:2}"
}
