# Runs the quick tests, and for a tag builds what is published. The tests on real hosts need a privileged machine: see .ci/run.
name: test

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: node:26-bookworm
      # Tests end servers, and something must reap their children.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests open what earlier releases stored, with their code.
          fetch-depth: 0
          persist-credentials: false
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bin/test

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: The tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - run: npm ci
      - run: bin/release release
      - run: npm pack --pack-destination release
      - run: sha256sum -- *.tar.gz *.tgz >SHA256SUMS
        working-directory: release
      - uses: actions/upload-artifact@v6
        with:
          name: dcosctl-${{ github.ref_name }}
          path: release/
          if-no-files-found: error
