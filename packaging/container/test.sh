#!/usr/bin/env bash
# Tests a container image as users get it: test.sh ARCHIVE
#
# Starts it without a network, runs the tutorial in it, and stops it. Needs root, and podman and runc from Debian.
set -euo pipefail
archive=$1
megabytes=250
folder=$(mktemp --directory)
podman=(podman --root "$folder/storage" --runroot "$folder/run" --storage-driver vfs --cgroup-manager cgroupfs --runtime runc)
container=

finish() {
    [ -z "$container" ] || "${podman[@]}" rm --force "$container" >/dev/null
    rm -rf "$folder"
}
trap finish EXIT

fail() {
    echo "$1" >&2
    [ -z "$container" ] || "${podman[@]}" logs "$container" >&2
    exit 1
}

image=$("${podman[@]}" load --quiet --input "$archive" | sed 's/.*: //')
size=$("${podman[@]}" image inspect --format '{{.Size}}' "$image")
[ "$size" -lt $((megabytes * 1000000)) ] || fail "the image has $((size / 1000000)) MB, more than $megabytes"

# The limits of processes and files are for machines where podman may not raise them.
container=$("${podman[@]}" run --detach --network none --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 \
    --volume "$PWD/examples/carrier-failover:/example:ro" --volume "$PWD/packaging/container:/test:ro" "$image")
"${podman[@]}" exec --env PYTHONPATH=/example --env PYTHONDONTWRITEBYTECODE=1 "$container" /opt/trunkline/bin/python /test/tutorial.py ||
    fail "the tutorial failed in the image"
"${podman[@]}" healthcheck run "$container" || fail "the image has no health check, or it fails"
"${podman[@]}" stop --time 10 "$container" >/dev/null
code=$("${podman[@]}" inspect --format '{{.State.ExitCode}}' "$container")
[ "$code" = 0 ] || fail "the node ended with exit code $code after SIGTERM"
echo "the image works: $((size / 1000000)) MB"
