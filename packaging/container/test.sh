#!/usr/bin/env bash
# Tests a container image as users get it: test.sh ARCHIVE
#
# Starts it without a network, runs the tutorial in it, lets an agent join from a second container, and stops both.
# Needs root, and podman and runc from Debian.
set -euo pipefail
archive=$1
megabytes=250
folder=$(mktemp --directory)
podman=(podman --root "$folder/storage" --runroot "$folder/run" --storage-driver vfs --cgroup-manager cgroupfs --runtime runc)
container=

finish() {
    "${podman[@]}" rm --force --ignore agent >/dev/null || true # first, because it uses the network of the node
    "${podman[@]}" rm --all --force >/dev/null || true
    rm -rf "$folder"
}
trap finish EXIT

fail() {
    echo "$1" >&2
    [ -z "$container" ] || "${podman[@]}" logs "$container" >&2
    exit 1
}

image=$("${podman[@]}" load --quiet --input "$archive" | sed -n '$s|.*/||p')
version=$("${podman[@]}" image inspect --format '{{index .Labels "org.opencontainers.image.version"}}' "$image")
for name in {localhost,docker.io/library}/"${image%:*}":{latest,"$version"}; do
    "${podman[@]}" image exists "$name" || fail "the archive lacks the name $name"
done
size=$("${podman[@]}" image inspect --format '{{.Size}}' "$image")
[ "$size" -lt $((megabytes * 1000000)) ] || fail "the image has $((size / 1000000)) MB, more than $megabytes"

# The limits of processes and files are for machines where podman may not raise them.
limits=(--ulimit nofile=4096:4096 --ulimit nproc=4096:4096)
container=$("${podman[@]}" run --detach --restart always --sysctl net.ipv4.ping_group_range='5353 5353' --network none "${limits[@]}" \
    --volume "$PWD/examples/carrier-failover:/example:ro" --volume "$PWD/packaging/container:/test:ro" "$image" \
    serve --location ns1 --https 127.0.0.1:8443 --advertise https://127.0.0.1:8443)
"${podman[@]}" exec --env PYTHONPATH=/example --env PYTHONDONTWRITEBYTECODE=1 "$container" /opt/trunkline/bin/python /test/tutorial.py ||
    fail "the tutorial failed in the image"
"${podman[@]}" healthcheck run "$container" || fail "the image has no health check, or it fails"
"${podman[@]}" exec "$container" python3 -c 'from socket import *; socket(AF_INET, SOCK_DGRAM, IPPROTO_ICMP)' ||
    fail "the node may not ping"

invitation=$("${podman[@]}" exec "$container" trunkline invite agent beijing | grep --only-matching 'tl1\.[^ ]*')
as_agent=(--network "container:$container" "${limits[@]}" --volume agent:/var/lib/trunkline "$image")
"${podman[@]}" run --rm "${as_agent[@]}" join "$invitation" >/dev/null || fail "an agent cannot join"
"${podman[@]}" run --detach --name agent "${as_agent[@]}" agent >/dev/null
timeout 60 bash -c 'until "$@" >/dev/null; do sleep 1; done' - "${podman[@]}" healthcheck run agent ||
    fail "the agent does not become healthy: $("${podman[@]}" logs agent 2>&1)"
"${podman[@]}" kill --signal STOP "$container" >/dev/null
"${podman[@]}" exec agent touch --no-create --date "2 minutes ago" agent-contact
if "${podman[@]}" healthcheck run agent >/dev/null; then
    fail "the agent is healthy without contact to a node"
fi
"${podman[@]}" kill --signal CONT "$container" >/dev/null

"${podman[@]}" stop --time 10 agent "$container" >/dev/null
code=$("${podman[@]}" inspect --format '{{.State.ExitCode}}' "$container")
[ "$code" = 0 ] || fail "the node ended with exit code $code after SIGTERM"
echo "the image works: $((size / 1000000)) MB"
