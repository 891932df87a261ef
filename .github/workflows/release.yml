# Not yet run on GitHub: only actionlint has checked this file. It publishes nothing, and keeps the folder as an artifact of its run.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: |
          sudo chown -R root: .
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "RELEASE_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" CI=true \
            .ci/release "$GITHUB_REF_NAME" target/unsigned
      - uses: actions/upload-artifact@v7
        with:
          name: unsigned
          path: target/unsigned
          compression-level: 0
          if-no-files-found: error

  # On another machine, where nothing that Maven or npm has fetched runs.
  sign:
    needs: build
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: unsigned
          path: target/unsigned
      - run: |
          mkdir -m 700 "$GNUPGHOME"
          trap 'gpgconf --kill all; rm -rf "$GNUPGHOME"' EXIT
          gpg -q --batch --import <<<"$RELEASE_SECRET_KEY"
          .ci/sign-release target/unsigned target/release
        env:
          GNUPGHOME: ${{ runner.temp }}/keys
          RELEASE_KEY: ${{ vars.RELEASE_KEY }}
          RELEASE_SECRET_KEY: ${{ secrets.RELEASE_SECRET_KEY }}
      - uses: actions/upload-artifact@v7
        with:
          name: nats-broker-${{ github.ref_name }}
          path: target/release
          compression-level: 0
          if-no-files-found: error
