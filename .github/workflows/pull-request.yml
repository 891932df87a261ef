# Not yet run on GitHub: only actionlint has checked this file.
name: Pull request

on: pull_request

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  usual:
    uses: ./.github/workflows/linux.yml
    with:
      commands: .ci/run --strict

  list-suites:
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          # shellcheck disable=SC1091,SC2154 # the file sets suites
          source .ci/lib/external.sh && echo "suites=$(jq -cn '$ARGS.positional' --args "${suites[@]}")" >>"$GITHUB_OUTPUT"

  suite:
    needs: list-suites
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list-suites.outputs.suites) }}
    uses: ./.github/workflows/linux.yml
    with:
      commands: .ci/run --strict ${{ matrix.suite }}

  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/check-quick
        shell: bash
