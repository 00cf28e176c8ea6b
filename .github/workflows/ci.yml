name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Upgrade tests build earlier releases from their commits.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Install micromamba, for the linters in dev/packages
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Allow the tests their own network namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the peers, and let the tests read Debian's configuration files
        run: |
          source dev/peers.sh
          set_up_packages fast
          set_up_packages extended
          sudo chmod -R a+rX /etc/redis
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: target/tests
