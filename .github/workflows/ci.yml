name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

# A new Rust brings new lints, which must not fail an unrelated change. release.yml names the same version.
env:
  RUSTUP_TOOLCHAIN: 1.100.1

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        part: [lints, default-tests, long-tests]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      # The compiled dependencies, and the jars of Kafka. Each part compiles with other settings.
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.part }}
          cache-directories: ~/.m2/repository
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Install what the tests need
        if: matrix.part != 'lints'
        run: sudo --preserve-env env "PATH=$PATH" tests/run --all --install-only
      - run: .ci/run ${{ matrix.part }}

  portability:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - uses: Swatinem/rust-cache@v2
      - run: .ci/portability

  advisories:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: .ci/advisories
