#!/usr/bin/env bash
# Tests `trunkline demo` of an installation: demo.sh PROGRAM PYTHON [ROOT-FOLDER]
# It runs as the user nobody in an empty folder, with a network and processes of its own. Needs root.
# PYTHON runs the test, as that user. TIME_LIMIT has the seconds for each step.
set -euo pipefail
program=$1 python=$2 root=${3:-/}
folder=$(chroot "$root" mktemp -d /tmp/user.XXXXXX)
trap 'rm -rf "${root:?}/$folder"' EXIT
chroot "$root" chown nobody "$folder"

# The script is read from standard input, because that user may not be allowed to read the checkout.
unshare --net --pid --fork --kill-child --mount sh -ec '
    ip link set lo up
    mount -t proc proc "$0/proc"
    mount -t tmpfs shm "$0/dev/shm" # as on a booted system; the console needs it
    chroot --userspec=nobody:nogroup "$0" \
        env --ignore-environment --chdir="$1" HOME="$1" TMPDIR="$1" PATH=/usr/bin:/bin "$2" -u - "$3" "$4"
' "$root" "$folder" "$python" "$program" "${TIME_LIMIT:-30}" < "$(dirname "$0")/installed_demo.py"
