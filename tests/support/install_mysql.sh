#!/usr/bin/env bash
# Installs MySQL 8 and 9, which Debian does not have, from conda-forge. Needs root and micromamba.
set -euo pipefail
if ! command -v micromamba >/dev/null || [ "$(uname -m)" != x86_64 ]; then
    echo "MySQL is not installed, so its checks are not tested: that needs micromamba on x86-64"
    exit
fi
for version in 8 9; do
    folder=/usr/local/lib/trunkline-tests/mysql-$version
    test -x "$folder/bin/mysqld" ||
        micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "mysql-server=$version"
done
