# Not yet run on GitHub: only actionlint has checked this file. It runs each night.
name: All checks

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    uses: ./.github/workflows/linux.yml
    with:
      commands: .ci/run --all --strict

  # Each run takes the next 100 seeds, from those that also vary the event loops and lanes.
  new-seeds:
    uses: ./.github/workflows/linux.yml
    with:
      commands: |
        first=$((100001000 + 100 * GITHUB_RUN_NUMBER))
        mvn -B -ntp -Pfull -pl nats-broker -am test -Dgroups=sweep "-Dtest.seed=$first..$((first + 99))" -Dsurefire.timeout=0

  # The container ends with the job, so the log has to show the inputs that failed.
  fuzz:
    uses: ./.github/workflows/linux.yml
    with:
      commands: |
        .ci/fuzz || { tail -n 100 nats-broker/target/fuzz/*.log; exit 1; }
