# Runs each stage of .ci/run as a job, for each pull request and each push to a branch.
name: test

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [check, demo, cluster-faults, all-tests, carriers, outages, faults, audit, packages, quick-tests, coverage, site]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: rust:1.95-bookworm  # a newer clippy finds more, so it is taken up on purpose
      options: --init --privileged  # for network namespaces, mounts and AF_XDP
    env:
      OSV: https://api.osv.dev
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}
      - if: matrix.stage == 'site'
        uses: actions/upload-artifact@v6
        with:
          name: site
          path: build/site/

  newest-python:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      image: python:3.14-trixie
      options: --init
    env:
      PYTHON: python3.14
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Install Rust
        run: |
          git config --global --add safe.directory "$PWD"
          apt-get update && apt-get install --yes --no-install-recommends rustup
          rustup toolchain install stable --profile minimal && rustup default stable
      - run: .ci/run quick-tests
