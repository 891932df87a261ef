# Not yet run on GitHub: only actionlint has checked this file. It runs every check, whatever .ci/passed says, and as root, so that none is skipped.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # some checks build the last release
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25 # the scripts find the runner's own 17 beside it
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v2
      - run: |
          sudo chown -R root: .
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true .ci/run --all
