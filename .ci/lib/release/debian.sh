# shellcheck shell=bash disable=SC2154 # .ci/release sets work
# Takes today's packages of Debian for either processor, without a registry of images. Nothing is installed on this machine.

debian_suite=trixie
debian_keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Runs APT for the processor $1, as if no package were installed.
apt_for() {
  local state=$work/apt-$1
  apt-get -qq -o "APT::Architecture=$1" -o "APT::Architectures=$1" -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o "Dir::State=$state" -o Dir::State::status=/dev/null -o "Dir::Cache=$state" -o APT::Sandbox::User=root -o Acquire::Retries=3 "${@:2}"
}

download_debian() {
  mkdir -p "$work/apt-$1"/{lists,archives}/partial
  cat >"$work/apt-$1/sources.list" <<SOURCES
deb [signed-by=$debian_keyring] http://deb.debian.org/debian $debian_suite main
deb [signed-by=$debian_keyring] http://deb.debian.org/debian-security $debian_suite-security main
SOURCES
  apt_for "$1" update --error-on=any
  apt_for "$1" install --download-only --no-install-recommends '?essential' libstdc++6
}

# Makes $work/debian-$1, with all that make-base reads. To install the packages would take minutes under emulation.
unpack_debian() {
  local root=$work/debian-$1 package name
  download_debian "$1"
  mkdir -p "$root/var/lib/dpkg/info"
  for package in "$work/apt-$1"/archives/*.deb; do
    name=$(dpkg-deb --field "$package" Package)
    dpkg-deb --vextract "$package" "$root" | sed -n 's,^\.\(/.*[^/]\)$,\1,p' >"$root/var/lib/dpkg/info/$name.list"
    printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$package")" >>"$root/var/lib/dpkg/status"
  done
  for name in passwd group; do cp "$root/usr/share/base-passwd/$name.master" "$root/etc/$name"; done
  cp "$root/usr/share/libc-bin/nsswitch.conf" "$root/etc/"
}

# Makes $work/jdk-arm64, with the modules from which jlink makes a runtime.
unpack_arm_jdk() {
  (cd "$work" && apt_for arm64 download openjdk-25-jdk-headless)
  mkdir "$work/jdk-arm64"
  dpkg-deb --fsys-tarfile "$work"/openjdk-25-jdk-headless_*.deb | tar -x -C "$work/jdk-arm64" --strip-components=5 --wildcards '*/jmods/*'
}
