name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          fetch-depth: 0 # Upgrade tests build earlier releases from their commits.
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: test-logs
          path: target/tests
