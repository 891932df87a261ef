# shellcheck shell=bash disable=SC2154 # check.sh sets cache and jdk
# The build of a release's commit, from which .ci/record-release takes what it records, and .ci/check-rollback the last release. It stays in the cache.

# Sets released to a checkout of the commit $1.
check_out_release() {
  released=$(realpath -m "$cache/checkouts/$1") # as Maven writes it into class paths
  mkdir -p "$cache/checkouts"
  exec 8>"$released.lock"
  flock -n 8 || fail "another run uses $released: wait for it to end"
  if [[ -f $released/.git/compiled && $(git -C "$released" rev-parse HEAD) == "$1" && -z $(git -C "$released" status --porcelain) ]]; then
    return
  fi
  rm -rf "$released"
  git clone -q --no-checkout . "$released"
  git -C "$released" checkout -q --detach "$1"
}

# Builds all modules with their tests, which it does not run, and writes their class paths.
build_release() {
  [[ ! -f $released/.git/compiled ]] || return 0
  (
    cd "$released" &&
      MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" maven -q package dependency:build-classpath -Dmdep.outputFile=target/class-path.txt \
        -Dsurefire.includes=none -Dtest.kotlin.phase=process-test-classes -Dkotlin.compiler.daemon=false -Denforcer.skip -Dmaven.antrun.skip \
        -Dmaven.source.skip -Dmaven.javadoc.skip -Dlicense.skipAddThirdParty -Dassembly.skipAssembly -Dspring-boot.repackage.skip
  ) && touch "$released/.git/compiled"
}

# Prints a class path with the release's module $1, and the libraries of its tests. The recorders bring their own fixtures.
class_path_of() {
  local target=$released/$1/target
  echo "$target/classes:$(sed 's/[^:]*-tests\.jar:\?//g' "$target/class-path.txt")"
}
