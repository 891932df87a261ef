# shellcheck shell=bash disable=SC2154 # external.sh sets the lists of suites and samples
# The inputs of each check. A check is outdated when they differ from those in .ci/passed.

# These check packaging and platforms. Only their own files outdate them, but a release needs them to have passed on its code too.
packaging=(newest-jdk newest-postgres archives launcher image locale arm windows gradle release)

# Prints the modules that the arguments name, and all that those depend on. The console is only static files, so it counts where it is named.
with_dependencies() {
  local reached=("$@") next each
  for ((next = 0; next < ${#reached[@]}; next++)); do
    for each in $(sed -n 's,.*<artifactId>\(nats-.*\)</artifactId>,\1,p' "${reached[next]}/pom.xml"); do
      [[ ! -f $each/pom.xml ]] || contains "$each" nats-console "${reached[@]}" || reached+=("$each")
    done
  done
  printf '%s\n' "${reached[@]}"
}

# Prints what is on the class path of those modules: all but the code of tests, unless a module shares that as a jar.
class_path_inputs() {
  local module
  for module in $(with_dependencies "$@"); do
    case $module in
      nats-broker-app) echo nats-server ;;
      samples/*) echo samples/pom.xml ;;
    esac
    if [[ ! -d $module/src/test/java ]] || grep -qF '<goal>test-jar</goal>' "$module/pom.xml"; then
      echo "$module"
    else
      echo "$module/pom.xml"
      compgen -G "$module/src/*" | grep -vx "$module/src/test" || true
      compgen -G "$module/src/test/resources" || true
    fi
  done
}

# Prints the inputs of the check $1 as Git's pathspecs, in which * also matches a slash; with a second argument, those that count for a release.
# Each check names the modules whose tests it runs, those whose main code it runs, and its other files. The POMs and its script tell the rest.
inputs_of() {
  local tested='' used='' own=() script=.ci/check-$1 server=nats-broker-app
  local archive=(nats-server "$server"/{pom.xml,src/{assembly,jvm}}) image=(Dockerfile .dockerignore "$server/src/docker" helm/nats)
  case $1 in
    quick | analysis | full) tested=$(dirname ./*/pom.xml) own=(':!*.md') ;;
    manual | crlf) own=(.) ;;
    scripts) own=(.ci .github '*/pom.xml' nats-broker-bench/{run.sh,src/main/c,src/{main,test}/python}) ;;
    site) own=(site docs '*.md') ;;
    alerts) own=(helm/nats/alerts helm/src/test/prometheus) ;;
    chart) own=(helm/nats) ;;
    deployments) own=(helm/nats docs/reference/compatibility.md) ;;
    tutorial) used="$server nats-console" own=(README.md docs/{tutorial,permissions}.md samples/Greetings.java) ;;
    executable | samples) used=nats-console ;;
    released-tests)
      used="$(dirname nats-*/pom.xml) $built_samples"
      own=(.ci/{excused-tests.txt,fetch-nats-server} "$server/src/test/java/dev/natsbroker/app/upgrade/released")
      [[ $# -gt 1 ]] || tested=$used # today's tests decide which of the release's have changed
      ;;
    rollback) tested=nats-broker used=$server ;;
    javascript-client) used=$server own=("$server/src/test/js") ;;
    browser) used=$server own=("$server/src/test/browser") ;;
    status-page) used=$server ;;
    console) used="$server nats-console samples/console" ;;
    faults) used="$server nats-broker-bench" own=(nats-broker-bench/faults.sh) ;;
    manual-commands)
      used="$server nats-spring-boot-starter"
      own=(.ci/{fetch-nats-server,lib/manual} docs/{migration,moving-from-nats-server,operations,clustering,security}.md)
      ;;
    sample-script) used=samples/exactly-once own=(samples/run) ;;
    flink) used=$server own=(samples/flink samples/pom.xml) ;;
    newest-jdk) tested="$server nats-autoconfigure nats-broker" ;;
    newest-postgres) tested=nats-spring-debezium ;;
    locale) tested=nats-broker ;;
    archives) used="$server nats-console" own=("${archive[@]}") ;;
    launcher | arm) used=$server own=("${archive[@]}") ;;
    windows) tested="nats-broker nats-broker-test" used=$server own=("${archive[@]}") ;;
    image) tested=helm used="$server nats-console" own=("${archive[@]}" "${image[@]}" 'helm/*/ImageIT.java') ;;
    gradle) used=nats-spring-boot-starter own=(.ci/gradle docs/getting-started.md 'nats-*/pom.xml') ;;
    release) used=$(dirname nats-*/pom.xml) own=("${archive[@]}" "${image[@]}" .ci/{,sign-,tag-}release .ci/lib/{release,step.sh,version.sh} SECURITY.md 'nats-*/pom.xml') ;;
    *) contains "$1" "${suites[@]}" || fail "the check '$1' has no inputs: name them in .ci/lib/inputs.sh" ;;
  esac
  if contains "$1" "${suites[@]}"; then
    tested=${modules_of_suite[$1]:-$(sources_of_suite "$1" | modules_of_tests)} script=.ci/suite || exit
  elif [[ $# -eq 1 ]] && contains "$1" "${packaging[@]}"; then
    tested='' used=''
  fi
  sed -n 's,^source \(\.ci/lib/[a-z-]*\.sh\)$,\1,p' "$script"
  # shellcheck disable=SC2046,SC2086 # lists of modules
  printf '%s\n' "${own[@]}" $tested $(class_path_inputs $tested $used) ${tested:+.ci/fetch-nats-server} "$script" .ci/lib/check.sh .mvn pom.xml LICENSE
}
