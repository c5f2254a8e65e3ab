#!/usr/bin/env bash
# Installs built files on clean systems, runs the tutorial there, and stops: run.sh WHEEL PACKAGE [OLD-WHEEL OLD-PACKAGE]
# The old files are installed first, and upgraded.
# The package is a .deb or an .rpm; DEBIAN names the release for it. Needs root, mmdebstrap, uv and dig.
set -euo pipefail
wheel=$(realpath "$1") package=$(realpath "$2") source=$PWD
old_wheel=${3:+$(realpath "$3")} first=$(realpath "${4:-$2}")
version=$(basename "$wheel" | cut -d- -f2)
work=$(mktemp -d)
trap 'wait; rm -rf --one-file-system "$work"' EXIT
chmod a+x "$work"
unset PYTHONPATH

echo "== $(basename "$package") in a new Debian"
root=$work/root
# The libraries are for a Python that does not bring them.
programs=passwd,procps,bind9-dnsutils,libexpat1,libffi8,libsqlite3-0
[[ $package != *.rpm ]] || programs+=,rpm
mmdebstrap --quiet --variant=apt --dpkgopt=force-unsafe-io --include="$programs" "${DEBIAN:-bookworm}" "$root" &
system=$!

echo "== $(basename "$wheel") in an empty folder"
python3 packaging/copy_python.py "$work/python"
python=$work/python/opt/python/bin/python3 # which every user can run
mkdir "$work/empty"
cd "$work/empty"
"$python" -m venv --without-pip environment
if [ -n "$old_wheel" ]; then
    uv pip install --quiet --python environment/bin/python "$old_wheel" pip
    environment/bin/python -m pip install --quiet "$wheel"
else
    uv pip install --quiet --compile-bytecode --python environment/bin/python "$wheel"
fi
diff <(environment/bin/trunkline --version) <(echo "trunkline $version")
"$source/packaging/test/demo.sh" "$PWD/environment/bin/trunkline" "$python"

wait "$system"
mkdir -p "$root/source/packaging" "$root/source/examples"
cp --archive --link "$work"/python/* "$root"
cp --archive --link environment/lib/python3.*/site-packages "$root/source/"
cp -r "$source/packaging/test" "$root/source/packaging/"
cp -r "$source/examples/carrier-failover" "$root/source/examples/"
installed=/trunkline.${package##*.}
cp "$first" "$root$installed"
if [[ $package = *.rpm ]]; then
    # Debian's packages provide what it needs, which RPM does not know.
    chroot "$root" rpm --dbpath=/var/lib/rpm --nodeps --install "$installed"
else
    chroot "$root" apt-get install --yes --quiet=2 --no-install-recommends "$installed"
fi
"$source/packaging/test/demo.sh" trunkline /opt/python/bin/python3 "$root"
cp "$package" "$root$installed"
# Its own network has only loopback, so that port 53 is free.
setsid --wait unshare --net --pid --fork --mount sh -ec '
    ip link set lo up
    mount -t proc proc "$0/proc"
    exec chroot "$0" /opt/python/bin/python3 -u /source/packaging/test/service.py "$@"' "$root" "$installed" "$version"
