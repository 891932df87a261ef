# Not yet run on GitHub: only actionlint has checked this file. It publishes nothing, and keeps the folder as an artifact of its run.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25 # for the runtime; the runner's own 17 compiles
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - run: .ci/release-on-runner "$GITHUB_REF_NAME" target/release
        env:
          RELEASE_URL: ${{ github.server_url }}/${{ github.repository }}
          RELEASE_KEY: ${{ vars.RELEASE_KEY }}
          RELEASE_SECRET_KEY: ${{ secrets.RELEASE_SECRET_KEY }}
      - uses: actions/upload-artifact@v5
        with:
          name: nats-broker-${{ github.ref_name }}
          path: target/release
          compression-level: 0
          if-no-files-found: error
