# Runs .ci/run on each push. CONTRIBUTING.md describes the checks.
name: ci

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests make namespaces and mounts, and leave orphans that process 1 must collect.
      options: --privileged --init
    env:
      XDG_CACHE_HOME: /cache
    defaults:
      run:
        shell: bash
    steps:
      - name: Install what the checkout needs
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v4
        with:
          # The linters and the tests of earlier releases read the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: /cache
          key: ci-${{ github.sha }}
          restore-keys: ci-
      - name: Check
        env:
          QUORATE_CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: git config --global --add safe.directory "$PWD" && .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs
          path: build/logs
