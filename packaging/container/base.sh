#!/usr/bin/env bash
# Makes the file systems of the two base images from Debian's packages and this machine's Python: base.sh SUITE FOLDER
#
# FOLDER gets build.tar, with pip and strip, and run.tar, with little more than Python. Needs root, and mmdebstrap.
set -euo pipefail

if [ -n "${BUILD_TAR:-}" ]; then # called by mmdebstrap, with the folder of the file system
    python3 packaging/copy_python.py "$1"
    cd "$1"
    ln -s /opt/python/bin/python3 usr/local/bin/
    # Python uses Debian's libraries instead of its own: they have their licence texts, and scanners of images know them.
    find opt/python/lib -maxdepth 1 -name 'lib*.so*' ! -name 'libpython*' -delete
    chroot . /usr/local/bin/python3 -I -c 'import bz2, ctypes, decimal, lzma, pyexpat, sqlite3, ssl, zlib'
    rm -rf usr/share/{locale,man,info}
    find usr/share/doc -type f ! -name copyright -delete
    tar --create --file "$BUILD_TAR" --exclude var/lib/apt --exclude var/cache bin lib* sbin etc opt usr var
    mapfile -t unused < <(chroot . dpkg-query --show --showformat '${Package}\n' '*binutils*' 'libctf*' 'libgprofng*' \
        'libsframe*' 'libjansson*')
    # The last two are essential on a machine, but nothing in a container needs them.
    chroot . dpkg --purge --force-all "${unused[@]}" util-linux perl-base &>/dev/null
    rm -rf opt/python/lib/python*/{ensurepip,pydoc_data} usr/lib/*/gconv var/cache/debconf
    exit
fi

mkdir -p "$2"
packages=ca-certificates,netbase,libstdc++6,binutils,libexpat1,libffi8,libsqlite3-0
BUILD_TAR=$2/build.tar mmdebstrap --quiet --variant=essential --include="$packages" \
    --dpkgopt=force-unsafe-io --customize-hook="$PWD/packaging/container/base.sh" "$1" "$2/run.tar"
