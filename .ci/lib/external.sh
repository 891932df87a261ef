# shellcheck shell=bash
# The external tier: the checks that start other programs or Spring applications, and the inputs of each. One is due when its inputs differ from those in .ci/passed.

# A suite is a part of the slow JUnit tests: those with a tag, or the others of some modules. The check full leaves out exactly these, so
# a test with any other tag, or in any other module, runs there.
tags=(processes reference executable upgrade databases applications capture node-scripts tutorial)
declare -A modules_of_suite=(
  [starter]='nats-spring nats-broker-test nats-spring-boot-starter nats-broker-bench'
  [autoconfigure]=nats-autoconfigure
  [integrations]='nats-spring-cloud-stream nats-spring-modulith nats-spring-websocket nats-spring-debezium'
  [samples]=$(dirname samples/*/pom.xml | paste -s -d ' ')
  [helm]=helm
)
suites=("${tags[@]}" starter autoconfigure integrations samples helm)
# In the order of the run.
# shellcheck disable=SC2034 # for the scripts that include this
external=(scripts site alerts "${suites[@]}" newest-jdk newest-postgres archives launcher sample-script javascript-client status-page browser console chart image faults
  crlf locale arm windows gradle release)

# Prints JUnit's expression for the slow tests that have none of those tags.
without_tags() {
  local IFS='|'
  echo "(full | sweep) & !(${tags[*]})"
}

# Prints the test sources that have the tag of a suite.
sources_of_suite() {
  git grep --untracked -lF "@Tag(\"$1\")" -- '*/src/test/*' || fail "no test has the tag '$1': remove that suite from .ci/lib/external.sh"
}

# Prints the inputs of a check as Git's pathspecs, in which * also matches a slash: its tests, and the code that they are chiefly about.
# Nearly all of them also run the engine. That is no input as a whole, since the other two tiers test it in every run.
inputs_of() {
  local engine=nats-broker/src/main/java/dev/natsbroker/broker engine_tests=nats-broker/src/test/java/dev/natsbroker/broker
  local app=nats-broker-app/src starter=nats-spring/src/main/java/dev/natsbroker/spring bench=nats-broker-bench/src own
  local server=(nats-server nats-broker-app/pom.xml "$app/main" "$app/jvm" .ci/lib/server.sh)
  case $1 in
    scripts) own=(.ci .github '*/pom.xml') ;;
    site) own=(site docs '*.md') ;;
    alerts) own=(helm/nats/alerts helm/src/test/prometheus) ;;
    processes) own=("$engine_tests"/{budget,client/BrokerProcess.java} nats-broker/src/test/budgets.txt 'nats-broker-spi/src/main/*/disk/*') ;;
    reference)
      own=({"$engine","$engine_tests"}/jetstream/takeover "$app/*/migrate/*" '*/ReferenceServer.java' .ci/fetch-nats-server)
      own+=("$engine_tests"/conformance/{ServerLinks.java,differential})
      git grep --untracked -lF @WithNatsServer -- '*/src/test/*'
      ;;
    executable) own=("${server[@]}" "$app/test/*/ChildServer.java" "$app/test/resources") ;;
    upgrade) own=("$app/test/*/upgrade/*" "$engine/jetstream/peer" 'nats-broker/src/test/resources/*/release/names/*') ;;
    databases) own=('nats-spring/src/*/outbox/*' "$starter/transaction") ;;
    applications) own=("$starter"/{client,core,listener,outbox,partition,reactive,transaction} "$bench/*/spring/*" 'nats-spring-boot-starter/*/Worker*') ;;
    capture) own=(nats-spring-debezium samples/change-data-capture/src "$starter/change" "$bench/*/Postgres.java") ;;
    node-scripts) own=("$starter"/{asyncapi,avro,support} nats-spring-websocket nats-spring-boot-starter/src/test/{js,'*/NodeScript.java'}) ;;
    tutorial) own=(README.md docs/tutorial.md samples/Greetings.java samples/tutorial/src nats-server nats-{spring,autoconfigure}/src/main) ;;
    starter) own=(nats-autoconfigure/{pom.xml,src/main}) ;;
    autoconfigure) own=(nats-spring/{pom.xml,src/main} "$engine/config" nats-broker/src/test/resources/{config,tls}) ;;
    integrations) own=(nats-{spring,autoconfigure,broker-test}/src/main nats-spring-boot-starter/pom.xml) ;;
    samples) own=(samples/pom.xml nats-{spring,autoconfigure,broker-test}/src/main nats-spring-boot-starter/pom.xml) ;;
    helm) own=("$engine"/{config,monitoring}) ;;
    newest-jdk) own=("${server[@]}" "$app/test/java" {"$engine","$engine_tests"}/{transport,runtime,lane,auth} '*/broker/disk/*' '*/NatsListenersConfiguration*') ;;
    newest-postgres) own=(nats-spring-debezium "$starter/change" "$bench/*/Postgres.java") ;;
    archives) own=("${server[@]}" "$app/assembly" nats-console/{build.xml,package-lock.json,vite.config.ts}) ;;
    launcher) own=("${server[@]}") ;;
    sample-script) own=(samples/{run,pom.xml,exactly-once/pom.xml,exactly-once/src/main}) ;;
    javascript-client) own=("${server[@]}" "$app/test/js") ;;
    status-page) own=("${server[@]}" 'nats-broker/src/main/resources/*/monitoring/*' 'nats-autoconfigure/src/main/*/broker/*') ;;
    browser) own=("${server[@]}" "$app/test/browser" "$engine/websocket") ;;
    console) own=(.ci/lib/server.sh nats-console samples/console/src/main "$engine/console") ;;
    chart) own=(helm/nats) ;;
    image) own=("${server[@]}" Dockerfile .dockerignore "$app"/{assembly,docker} helm) ;;
    faults) own=("${server[@]}" nats-broker-bench/faults.sh "$bench/main/*/faults/*") ;;
    crlf) own=(.gitattributes nats-server .ci/lib/copy.sh) ;;
    locale) own=("$engine"/{config,text}) ;;
    arm) own=("${server[@]}" .ci/lib/emulated.sh nats-broker/pom.xml "$engine/transport") ;;
    windows) own=("$app"/{main,assembly/nats-server.cmd} .ci/lib/emulated.sh '*/broker/disk/*' "$engine"/{transport,jetstream/journal} nats-broker-test) ;;
    gradle) own=(.ci/gradle docs/getting-started.md 'nats-*/pom.xml' nats-{autoconfigure,broker-test}/src/main 'nats-spring/src/main/*/aot*') ;;
    release) own=(.ci/{release,lib/release} SECURITY.md 'nats-*/pom.xml' Dockerfile "$app"/{assembly,docker} helm/nats/{Chart,values}.yaml nats-console/{package-lock.json,vite.config.ts}) ;;
    *) fail "the check '$1' has no inputs: name them in .ci/lib/external.sh" ;;
  esac
  printf '%s\n' "${own[@]}" .mvn pom.xml # that has the versions of all libraries
  if contains "$1" "${tags[@]}"; then
    printf '%s\n' .ci/suite .ci/lib/tests.sh
    sources_of_suite "$1" | sed 'p;s|/src/test/.*|/pom.xml|'
  elif contains "$1" "${suites[@]}"; then
    tr ' ' '\n' <<<".ci/suite .ci/lib/tests.sh ${modules_of_suite[$1]}"
  else
    echo ".ci/check-$1"
  fi
}
