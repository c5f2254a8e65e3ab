#!/usr/bin/env bash
# Installs the last commit from its git URL with pip, which builds the engine, and tests `trunkline demo`. Needs root.
# A Rust in a home folder is not on its PATH, so the build fetches one, unless the distribution's is new enough.
set -euo pipefail
source=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod a+x "$work"
unset PYTHONPATH

cd "$work"
/usr/bin/python3 -m venv environment # the system's Python, which every user can run
PATH=/usr/local/bin:/usr/bin:/bin environment/bin/pip install --quiet --no-cache-dir "git+file://$source@$(git -C "$source" rev-parse HEAD)"
environment/bin/trunkline --version | grep "+g$(git -C "$source" rev-parse HEAD | cut -c-8)$"
"$source/packaging/test/demo.sh" "$work/environment/bin/trunkline"
