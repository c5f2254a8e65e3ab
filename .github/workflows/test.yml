# Runs the stages of .ci/run as jobs, for each pull request and each push to a branch.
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
        stage: [check, demo, cluster-faults, quick-tests, slow-tests, carriers, outages, faults, packages, site]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: python:3.15-bookworm  # make fetches the Rust that packaging/fetch_rust.py pins
      options: --init --privileged  # for network namespaces, mounts and AF_XDP
    env:
      SKIP_TRANSLATIONS: ${{ github.ref_name != github.event.repository.default_branch || github.event.repository.fork }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: echo "$PWD/.cache/rust/bin" >>"$GITHUB_PATH"
      - run: .ci/run ${{ matrix.stage }}
      - if: matrix.stage == 'site'
        uses: actions/upload-artifact@v6
        with:
          name: site
          path: build/site/
