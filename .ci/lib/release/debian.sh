# shellcheck shell=bash disable=SC2154 # .ci/release sets work
# Takes from Debian what the images are made of.
source .ci/lib/debian.sh

# Makes $work/debian-$1, with all that make-base reads. To install the packages would take minutes under emulation.
unpack_debian() {
  local root=$work/debian-$1 package name
  download_debian "$1" '?essential' libstdc++6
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
