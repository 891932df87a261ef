# Not yet run on GitHub: only actionlint has checked this file. The other workflows use it to run commands as root in a Debian container.
name: Linux

on:
  workflow_call:
    inputs:
      commands:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container: # the checks install packages of Debian, and make namespaces
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git procps python3 unzip xz-utils
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # some checks build the last release
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - env:
          COMMANDS: ${{ inputs.commands }}
        run: |
          export HOME=/root LC_ALL=C.UTF-8
          chown -R root: .
          bash -euc "$COMMANDS"
