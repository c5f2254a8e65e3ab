# Builds the files of a release and attaches them, when a tag from `make release` is pushed to GitHub.
# Started by hand on a branch, it only keeps the files as an artifact of the run.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: python:3.15-bookworm
      options: --privileged  # to build the container image
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build
        run: |
          git config --global --add safe.directory "$PWD"
          apt-get update && apt-get install --yes --no-install-recommends gh
          make dist ARCHITECTURES="x86_64 aarch64" URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist/
      - name: Attach the files to the release
        if: github.ref_type == 'tag'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          test "$GITHUB_REF_NAME" = "v$(python3 packaging/versions.py)"
          python3 packaging/release.py --notes > build/notes.md
          gh release create "$GITHUB_REF_NAME" dist/* --title "trunkline ${GITHUB_REF_NAME#v}" --notes-file build/notes.md
