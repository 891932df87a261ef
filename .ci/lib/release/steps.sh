# shellcheck shell=bash disable=SC2154 # .ci/release sets mode, tag, version, commit, work and out
# The steps of a release. They run in a checkout of its tag.
source .ci/lib/release/debian.sh

tools=$PWD/.ci/lib/release
built=nats-broker-app/target
PATH=$PATH:$cache/kubernetes/bin:$cache/helm/bin

require() {
  provide "$@" || fail "needs ${missing[*]}: install that, or run as root with CI=true"
}

# Sets jdk and processors.
check_machine() {
  [[ $(uname -sm) == 'Linux x86_64' && $(id -u) -eq 0 ]] || fail "the images need root, on Debian or Ubuntu for x86-64"
  require buildah zip apt-get=apt
  [[ -r $debian_keyring ]] || install_packages debian-archive-keyring || fail "needs debian-archive-keyring: install that"
  command -v helm >/dev/null || install_from_conda helm kubernetes-helm || fail "needs helm: install it, or micromamba to fetch it"
  need_jdk
  "$tools/isolated" true || fail "the images need user, mount, network and process namespaces"
  processors=(amd64)
  [[ $mode != --without-arm64 ]] || return 0
  provide qemu-aarch64-static=qemu-user-static && "$tools/isolated" test -e /proc/sys/fs/binfmt_misc/qemu-aarch64 ||
    fail "the image for arm64 needs qemu-user-static and Linux 6.7: install them, or pass --without-arm64"
  processors+=(arm64)
}

package_chart() {
  local chart=$out/nats-$version.tgz
  grep -qxF "version: $version" helm/nats/Chart.yaml || fail "helm/nats/Chart.yaml has another version than $version: correct it"
  cp LICENSE helm/nats/
  helm package helm/nats --app-version "$version" --destination "$out"
  helm template nats "$chart" >"$work/rendered"
  grep -qE "image: \"?nats-broker:$version\"?$" "$work/rendered" || fail "the chart does not run the image nats-broker:$version: correct values.yaml"
}

build_modules() {
  local modules
  modules=$(python3 "$tools/central.py" modules)
  maven -Prelease -DskipTests -Dexecutable.phase=none "-Drelease.scm=$RELEASE_URL" -pl "$modules,nats-broker-app" -am package \
    -DadditionalJOption=-J-XX:TieredStopAtLevel=1 # Javadoc ends before the optimizing compiler pays off
}

# Makes the Maven repository $1.
make_jars() {
  require python3
  need_jdk
  need_maven
  need_node
  step "building the jars" build_modules
  step "collecting them" python3 "$tools/central.py" collect "$1"
}

make_bundle() {
  local bundle=$out/nats-broker-$version-central.zip
  (cd "$work/central" && zip -q -r -D -X "$bundle" .)
  python3 "$tools/central.py" check "$bundle"
}

make_archives() {
  JAVA_HOME=$jdk nats-broker-app/src/assembly/with-runtime --compress=zip-6
  # The launcher goes on without that one.
  compgen -G "$built/with-runtime/*/cache/cluster-*" || fail "the start cache for clusters could not be made: repeat this on a quiet machine"
  cp "$built/nats-server-$version"{,-linux-x64}.tar.gz "$out"
}

# Not compressed: buildah 1.28 could not load that.
# The archive for arm64 is not published, because Debian's runtime needs a C library as new as the image's.
make_image() {
  local platform=x64 options=() image=nats-broker-$version-image-$1.tar
  unpack_debian "$1"
  if [[ $1 == arm64 ]]; then
    unpack_arm_jdk
    JAVA_HOME=$jdk ARM_JMODS=$work/jdk-arm64/jmods nats-broker-app/src/assembly/with-runtime --compress=zip-6
    platform=arm64 options=(--build-arg START_CACHES=)
  fi
  mkdir -p "$work/build-$1/nats-server"
  tar -xzf "$built/nats-server-$version-linux-$platform.tar.gz" -C "$work/build-$1/nats-server" --strip-components=1
  "$tools/isolated" "$tools/build-image" "$1" "$work/debian-$1" "$out/$image:docker.io/library/nats-broker:$version-$1" "${options[@]}" \
    --build-context "build=$work/build-$1" --label=org.opencontainers.image.{"version=$version","revision=$commit","source=$RELEASE_URL"}
}

# What somebody needs to know who builds the jars again.
describe_build() {
  cat >"$out/BUILD.txt" <<TEXT
Tag: $tag
Commit: $commit
RELEASE_URL: $RELEASE_URL
JDK: $("$jdk/bin/java" --version | sed -n 2p)
Maven: $(maven --version | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p')
Node.js: $(node --version)
Images: ${processors[*]}
TEXT
}

write_checksums() {
  (cd "$out" && sha256sum -- *) >"$work/SHA256SUMS"
  mv "$work/SHA256SUMS" "$out"
}

make_release() {
  local processor
  check_machine
  step "packaging the chart" package_chart
  make_jars "$work/central"
  step "making the bundle for Maven Central" make_bundle
  step "making the archives" make_archives
  for processor in "${processors[@]}"; do step "making the image for $processor" make_image "$processor"; done
  step "listing components and licences" python3 "$tools/contents.py" describe "$version" "$out"/*
  step "joining the images" python3 "$tools/index.py" "$version" "$out/nats-broker-$version-images.tar" "$out/nats-broker-$version"-image-*.tar
  describe_build
  write_checksums
}
