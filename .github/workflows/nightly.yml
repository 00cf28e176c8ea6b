name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        kinds:
          - static unit architecture
          - simulator
          - clients
          - integration
          - compatibility
          - install
          - redis-suite sentinel-suite cluster-suite
          - hosts/systemd
          - hosts/docker
          - hosts/compose
          - hosts/arm
          - soak/shards
          - soak/sites
          - soak/saturate
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - name: Run as root, which the tests of installations and hosts need
        run: sudo --preserve-env env "PATH=$PATH" ./vigil test --all ${{ matrix.kinds }}
      - if: failure()
        run: sudo chmod -R a+rX target/tests
      - if: failure()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: test-logs-${{ strategy.job-index }}
          path: target/tests

  other:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command: [dev/new-seeds 60, ./mvnw verify -Pcoverage]
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5.0.0
        with:
          distribution: temurin
          java-version: "25.0.5"
          cache: maven
      - run: ${{ matrix.command }}
      - if: contains(matrix.command, 'coverage')
        uses: actions/upload-artifact@v6.0.0
        with:
          name: coverage
          path: target/coverage

  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        scope: [changed, commands, data]
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5.0.0
        with:
          distribution: temurin
          java-version: "25.0.5"
          cache: maven
      - name: Report the survivors, the coverage and the share that is caught
        shell: bash
        env:
          SCOPE: ${{ matrix.scope }}
        run: |
          if [ "$SCOPE" = changed ]; then
            yesterday=$(git rev-list -1 --first-parent --before=yesterday HEAD)
            SCOPE=changed=${yesterday:-HEAD}
          fi
          dev/mutants --minutes 60 "$SCOPE" | tee "$RUNNER_TEMP/mutants"
          sed '/^CAUGHT/d; s/^/    /' "$RUNNER_TEMP/mutants" >> "$GITHUB_STEP_SUMMARY"
