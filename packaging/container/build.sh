#!/usr/bin/env bash
# Builds the container image as an archive, without a container registry: build.sh WHEEL ARCHIVE [VARIANT]
#
# The image has Docker's format, because that of the OCI has no health check.
# Needs root, and podman and mmdebstrap from Debian. The image has this machine's architecture and Python.
set -euo pipefail
wheel=$1 archive=$2 variant=${3:-}
requirements=requirements${variant:+-$variant}.txt tag=trunkline${variant:+-$variant}
version=$(basename "$wheel" | cut -d- -f2)
version=$(python3 packaging/versions.py helm "$version") # the tag that the chart asks for
suite=trixie
python=$(python3 -c 'import platform; print(platform.python_version())')
base=$suite-$python
cache=$PWD/.cache/image packages=$PWD/.cache/image/packages
platform=$(uname -m)
podman=(podman --root "$cache/storage" --runroot "$cache/run" --storage-driver vfs)

if [ ! -e "$cache/$base/run.tar" ]; then
    packaging/container/base.sh "$suite" "$cache/$base.new"
    mv "$cache/$base.new" "$cache/$base"
fi
for stage in build run; do
    "${podman[@]}" image exists "base-$stage:$base" || "${podman[@]}" import --quiet "$cache/$base/$stage.tar" "base-$stage:$base"
done

# Outside the container, where pip's settings and cache are.
python3 -m pip download --quiet --no-deps --only-binary :all: --python-version "$python" \
    --platform "manylinux2014_$platform" --platform "manylinux_2_28_$platform" \
    --requirement "packaging/$requirements" --dest "$packages"

context=$(mktemp --directory)
trap 'rm -rf "$context"' EXIT
mkdir "$context/dist"
cp "$wheel" "$context/dist"
cp -r packaging "$context"
"${podman[@]}" build --quiet --format docker --layers=false --isolation chroot --volume "$packages:/packages:ro" \
    --build-arg BUILD_BASE="localhost/base-build:$base" --build-arg BASE="localhost/base-run:$base" \
    --build-arg PIP_NO_INDEX=1 --build-arg PIP_FIND_LINKS=/packages --build-arg REQUIREMENTS="$requirements" \
    --label org.opencontainers.image.version="$version" \
    --file "$context/packaging/container/Containerfile" --tag "$tag" "$context"
rm -f "$archive"
# Podman and Docker expand a short name differently, so the archive has the name of each.
names=({localhost,docker.io/library}/"$tag":{latest,"$version"})
"${podman[@]}" tag "localhost/$tag" "${names[@]}"
"${podman[@]}" save --quiet --format docker-archive --output "$archive" "${names[@]}"
