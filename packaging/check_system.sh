#!/bin/sh
# Says at once if trunkline cannot be built on this system, and what to do. Any POSIX shell runs it.
[ -z "${SKIP_SYSTEM_CHECK:-}" ] || exit 0

unsupported() {
    echo "trunkline needs Linux with glibc 2.28 or newer, and this is $1.
To build it and watch a failover in a container, run this in a clone of its repository:

    docker run --rm -it -v \"\$PWD:/source:ro\" python:3.15 sh -c 'cp -r /source /demo && make -C /demo demo'

SKIP_SYSTEM_CHECK=1 tries to build it here anyway." >&2
    exit 1
}

system=$(uname -s)
[ "$system" = Linux ] || unsupported "$system"

# Some of the Python packages have no wheels for other C libraries.
library=$(getconf GNU_LIBC_VERSION 2>/dev/null)
case $library in
"glibc 2."[0-9] | "glibc 2.1"[0-9] | "glibc 2.2"[0-7]) unsupported "Linux with $library" ;;
glibc*) ;;
*) unsupported "Linux without glibc" ;;
esac

if [ -z "${CC:-}" ] && ! command -v cc >/dev/null; then
    echo "trunkline needs a C compiler: apt install build-essential, or dnf install gcc" >&2
    exit 1
fi
