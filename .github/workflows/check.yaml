name: check
on:
  pull_request:
  push:
    branches: [main]
permissions: {contents: read}
jobs:
  check:
    runs-on: ubuntu-latest
    container: golang:1.26-bookworm   # as root on Debian, the Makefile installs what the tests need
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}   # the checks compare with the last release, and build it
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-node@v5   # for the Node client
        with: {node-version: 20}
      - uses: mamba-org/setup-micromamba@v2   # for Valkey
      - run: .ci/run
  # A job of its own, because its verdict changes without a commit.
  vulncheck:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6   # the toolchain that a release is built with
        with: {go-version-file: go.mod}
      - run: make vulncheck
