#!/usr/bin/env bash
# Installs the last commit from its git URL with pip, which builds the engine, and tests `trunkline demo`. Needs root.
# A Rust in a home folder is not on its PATH, so the build fetches one.
set -euo pipefail
source=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod a+x "$work"
unset PYTHONPATH

python3 packaging/copy_python.py "$work" # which every user can run
cd "$work"
opt/python/bin/python3 -m venv environment
PATH=/usr/local/bin:/usr/bin:/bin environment/bin/pip install --quiet --no-cache-dir "git+file://$source@$(git -C "$source" rev-parse HEAD)"
environment/bin/trunkline --version | grep "+g$(git -C "$source" rev-parse HEAD | cut -c-8)$"
"$source/packaging/test/demo.sh" "$work/environment/bin/trunkline" "$work/opt/python/bin/python3"
