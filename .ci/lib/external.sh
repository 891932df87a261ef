# shellcheck shell=bash disable=SC2034 # the lists are for the scripts that include this
# The external tier: the checks that start other programs or Spring applications.

# A suite is a part of the slow JUnit tests: those with a tag, or the others of some modules. The check full leaves out exactly these, so
# a test with any other tag, or in any other module, runs there.
tags=(processes reference executable upgrade deployments databases applications capture node-scripts tutorial)
# The sample for Flink is no module of the build, and has a check of its own.
built_samples=$(dirname samples/*/pom.xml | sed '\,^samples/flink$,d' | paste -s -d ' ')
declare -A modules_of_suite=(
  [starter]='nats-spring nats-broker-test nats-spring-boot-starter nats-broker-bench'
  [autoconfigure]=nats-autoconfigure
  [integrations]='nats-spring-cloud-stream nats-spring-modulith nats-spring-websocket nats-spring-debezium'
  [samples]=$built_samples
  [helm]=helm
)
suites=("${tags[@]}" starter autoconfigure integrations samples helm)
# In the order of the run.
external=(scripts site alerts manual "${suites[@]}" server-jvm newest-postgres archives launcher manual-commands sample-script flink javascript-client status-page browser console chart image faults
  crlf locale arm windows gradle rollback released-programs release)
all=(quick analysis full "${external[@]}")

# Prints JUnit's expression for the slow tests that have none of those tags.
without_tags() {
  local IFS='|'
  echo "(full | sweep) & !(${tags[*]})"
}

# Prints the test sources that have the tag of a suite.
sources_of_suite() {
  git grep --untracked -lF "@Tag(\"$1\")" -- '*/src/test/*' || fail "no test has the tag '$1': remove that suite from .ci/lib/external.sh"
}
