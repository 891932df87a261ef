# shellcheck shell=sh disable=SC2154 # the launcher sets root, server, jar, java_home and build_lock
# Builds the server for the first start in a checkout. The launcher nats-server reads this file, and lends it say, fail and try_lock.

# Reports Maven's progress from its output.
report_progress() {
  downloading=
  while IFS= read -r line; do
    case $line in
      *'Downloading from '*)
        [ -n "$downloading" ] || say "  downloading libraries and Maven plugins"
        downloading=yes
        ;;
      *'The console is not built: '*) say "  leaving out the console: ${line#*'not built: '}" ;;
      *'] Building '*' ['[0-9]*/[0-9]*']')
        module=${line#*'] Building '} module=${module%% [0-9]*}
        say "  [${line##*\[} $module"
        ;;
    esac
  done
}

# Builds in turn with other launchers, since a second build would rewrite the jars under the first one's server. Prints yes if it has built.
build_once() {
  [ -f "$jar" ] || prepare_build
  waiting=
  # Where no link can be made, it goes on without the lock.
  while ! try_lock "$build_lock" && [ -L "$build_lock" ] && [ -w "${server%/*}" ]; do
    [ -n "$waiting" ] || say "waiting for the build of another launcher, which holds $build_lock; remove that if no build runs"
    waiting=yes
    sleep 1
  done
  trap '[ "$(readlink "$build_lock")" != "$own_pid" ] || rm -f "$build_lock"' EXIT
  [ -f "$jar" ] || { build && echo yes; }
}

prepare_build() {
  command -v mvn >/dev/null || fail "$jar is missing, and there is no Maven to build it with: install Maven 3.10 or later"
  [ -x "$java_home/bin/javac" ] || fail "the Java in $java_home cannot compile, which the build needs: install a JDK, or set JAVA_HOME to one"
  mkdir -p "${server%/*}" && [ -w "${server%/*}" ] || fail "the build needs to write to ${server%/*}"
}

# Builds only the application that this script runs.
build() {
  log=${server%/*}/build.log
  say "building the application, once"
  (cd "$root" && JAVA_HOME=$java_home mvn -B -DskipTests -Dmaven.test.skip=true \
    -Denforcer.skip -Dexecutable.phase=none -P '!analysis' -pl nats-broker-app -am package) </dev/null 2>&1 | tee "$log" | report_progress
  # The jar is the last artifact of the build.
  [ -f "$jar" ] && return
  grep -v '^\[INFO\]' "$log" >&2
  fail "the build failed; all of Maven's output is in $log"
}
