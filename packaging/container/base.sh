#!/usr/bin/env bash
# Makes the file systems of the two base images from Debian's packages: base.sh SUITE FOLDER
#
# FOLDER gets build.tar, with pip and strip, and run.tar, with little more than Python. Needs root, and mmdebstrap.
set -euo pipefail

if [ -n "${BUILD_TAR:-}" ]; then # called by mmdebstrap, with the folder of the file system
    cd "$1"
    rm -rf usr/share/{locale,man,info}
    find usr/share/doc -type f ! -name copyright -delete
    tar --create --file "$BUILD_TAR" --exclude var/lib/apt --exclude var/cache bin lib* sbin etc usr var
    mapfile -t unused < <(chroot . dpkg-query --show --showformat '${Package}\n' '*binutils*' 'libctf*' 'libgprofng*' \
        'libsframe*' 'libjansson*' 'python3*-venv' python3-pip-whl)
    # The last two are essential on a machine, but nothing in a container needs them.
    chroot . dpkg --purge --force-all "${unused[@]}" util-linux perl-base &>/dev/null
    exit
fi

mkdir -p "$2"
BUILD_TAR=$2/build.tar mmdebstrap --quiet --variant=essential --include=python3-venv,ca-certificates,libstdc++6,binutils \
    --dpkgopt=force-unsafe-io --customize-hook="$PWD/packaging/container/base.sh" "$1" "$2/run.tar"
