name: Release

on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch: # A push of more than three tags starts no workflow.

permissions:
  contents: read

concurrency: release-${{ github.ref }}

env:
  VIGIL_URL: ${{ github.server_url }}/${{ github.repository }}
  VIGIL_DEVELOPERS: ${{ vars.VIGIL_DEVELOPERS }}
  VIGIL_REGISTRY: ${{ vars.VIGIL_REGISTRY }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: packaging/publish/run check "$GITHUB_REF_NAME"
        env:
          VIGIL_SIGNING_KEY: ${{ secrets.VIGIL_SIGNING_KEY }}
          VIGIL_SIGNING_PASSPHRASE: ${{ secrets.VIGIL_SIGNING_PASSPHRASE }}
          VIGIL_REGISTRY_LOGIN: ${{ secrets.VIGIL_REGISTRY_LOGIN }}
          VIGIL_CENTRAL_LOGIN: ${{ secrets.VIGIL_CENTRAL_LOGIN }}

  test:
    needs: check
    uses: ./.github/workflows/ci.yml

  # Maven's plugins run here, so this job gets no secrets.
  build:
    needs: test
    runs-on: ubuntu-24.04
    container: debian:12 # The runtime for Arm comes from Debian's archive.
    timeout-minutes: 45
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libssl3 python3
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: "25.0.5"
      - run: packaging/publish/run build
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: dist
          path: target/dist

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: dist
          path: target/dist
      - run: packaging/publish/run sign
        env:
          VIGIL_SIGNING_KEY: ${{ secrets.VIGIL_SIGNING_KEY }}
          VIGIL_SIGNING_PASSPHRASE: ${{ secrets.VIGIL_SIGNING_PASSPHRASE }}
      - run: packaging/publish/run upload "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          VIGIL_REGISTRY_LOGIN: ${{ secrets.VIGIL_REGISTRY_LOGIN }}
          VIGIL_CENTRAL_LOGIN: ${{ secrets.VIGIL_CENTRAL_LOGIN }}
