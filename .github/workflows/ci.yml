name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v4
      - name: Install what the tests need
        run: sudo --preserve-env env "PATH=$PATH" tests/run --all --install-only
      - run: .ci/run
        env:
          # As in the packages. A checkout usually takes the system's.
          LAGTOP_OPENSSL: built-in

  portability:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - run: .ci/portability

  advisories:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - run: .ci/advisories
