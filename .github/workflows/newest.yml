# Runs all tests each week with the newest versions of the Python dependencies, beyond the bounds in pyproject.toml.
# It also plays the simulation, with other stories each week, and runs the stages that pull requests do not need.
name: newest

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [audit, coverage]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: python:3.15-bookworm
      options: --init
    env:
      OSV: https://api.osv.dev
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}

  newest-libraries:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: python:3.15-bookworm
      options: --init --privileged  # for network namespaces, mounts and AF_XDP
    env:
      PYTEST_ADDOPTS: --ignore=tests/project/test_requirements.py  # it expects the pinned versions
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: make tools install
      - run: .venv/bin/python scripts/install_newest.py
      - run: make test-all

  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: python:3.15-bookworm
      options: --init
    strategy:
      fail-fast: false
      matrix:
        options:
          - FIRST=${{ github.run_number }}0000
          - HALF_DEAD=1 OPTIONS=--first=${{ github.run_number }}00
          - MISTAKES=1
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: make simulation ${{ matrix.options }}
