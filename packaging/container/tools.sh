#!/usr/bin/env bash
# Installs the programs from Debian that build and test the container image, and starts a container with them. Exits
# with 1, after one line that says why, where that is not possible.
set -euo pipefail

fail() {
    echo "$1"
    exit 1
}

[ "$(id -u)" = 0 ] || fail "this needs root"
missing=()
for program in podman runc mmdebstrap; do
    command -v "$program" >/dev/null || missing+=("$program")
done
if [ ${#missing[@]} -gt 0 ]; then
    command -v apt-get >/dev/null || fail "there is no ${missing[*]}"
    echo "Installing ${missing[*]} with apt, for the container image." >&2
    apt-get install --yes --quiet=2 --no-install-recommends "${missing[@]}" >/dev/null || fail "apt-get cannot install ${missing[*]}"
fi

folder=$(mktemp --directory)
trap 'rm -rf "$folder"' EXIT
program=$(readlink --canonicalize "$(type -P true)")
mapfile -t libraries < <(ldd "$program" | grep --only-matching '/[^ ]*')
mkdir "$folder/root"
cp --parents --dereference "$program" "${libraries[@]}" "$folder/root"
podman --root "$folder/storage" --runroot "$folder/run" --storage-driver vfs --cgroup-manager cgroupfs --runtime runc \
    run --rm --network none --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 --rootfs "$folder/root" "$program" >"$folder/log" 2>&1 ||
    fail "podman cannot start a container: $(tail -n 1 "$folder/log")"
