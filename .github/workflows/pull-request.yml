# Not yet run on GitHub: only actionlint has checked this file.
name: Pull request

on: pull_request

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the test of an upgrade builds the last release
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The analysis needs 25. On Linux, the scripts find the runner's own 17 beside it.
          java-version: ${{ runner.os == 'Linux' && '25' || '17' }}
          cache: maven
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - if: runner.os == 'Linux'
        run: .ci/run && .ci/run external
      - if: runner.os != 'Linux'
        run: .ci/check-quick
        shell: bash
