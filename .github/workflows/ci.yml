# Runs each stage of the gate as a job. All checks are in .ci/run; this file only prepares the machine that the gate assumes.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  gate:
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, rust, languages, packages, page]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Debian 12, as root, with rustup: the gate installs Go, Java and Chromium with apt-get. The version of Rust is fixed, because each new one
    # has new lints.
    container:
      image: rust:1.95-bookworm
      # Tests check that processes have ended. Without an init process, orphans would remain as zombies. Chromium needs shared memory.
      options: --init --shm-size=1g
    steps:
      - uses: actions/checkout@v4
      # Debian 12 has Node.js 18, and the live page needs 20.
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      # Debian 12 has Go 1.19, and exact time needs 1.22.
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
      - name: Install Python 3.11, Clippy and rustfmt
        run: |
          apt-get update
          apt-get install -y --no-install-recommends python3 python3-venv
          rustup component add clippy rustfmt
      - run: bash .ci/run ${{ matrix.stage }}
