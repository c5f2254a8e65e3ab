#!/usr/bin/env bash
# Installs a wheel for aarch64 with conda-forge's Python for that processor, and runs the demo under QEMU: aarch64.sh WHEEL
# Needs root, Debian, micromamba and uv.
set -euo pipefail
wheel=$1
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# The same Python as this machine's, which can then compile the modules: that is slow under emulation.
python=$(python3 -c 'import sysconfig; print(sysconfig.get_python_version())')
for program in mmdebstrap:mmdebstrap qemu-aarch64:qemu-user; do
    command -v "${program%:*}" >/dev/null || apt-get install --yes --quiet=2 --no-install-recommends "${program#*:}"
done
root=$(mktemp --directory /tmp/aarch64.XXXXXX)
trap 'rm -rf "$root"' EXIT
mmdebstrap --quiet --variant=extract --architectures=arm64 --include=libc6,libstdc++6 "$suite" "$root"
CONDA_OVERRIDE_GLIBC=2.28 micromamba create --yes --quiet --platform linux-aarch64 --prefix "$root/python" \
    --override-channels --channel conda-forge "python=$python"
python3 packaging/copy_python.py "$root/native" # runs the test
[ -e "$root/lib" ] || ln -s usr/lib "$root/lib"
rm -rf "${root:?}"/{dev,proc,sys,tmp} # QEMU would prefer them to those of this machine

environment=$root/trunkline
options=(--quiet --link-mode copy --target "$environment/lib/python$python/site-packages"
    --python-version "$python" --python-platform aarch64-manylinux_2_28)
uv pip install "${options[@]}" --only-binary :all: --require-hashes --requirement packaging/requirements.txt
uv pip install "${options[@]}" --no-deps "$wheel"

# Python takes this script for its own program, so its child processes are emulated too, without a kernel setting.
mkdir "$environment/bin"
echo "home = $root/python/bin" >"$environment/pyvenv.cfg"
cat >"$environment/bin/python3" <<END
#!/bin/sh
exec qemu-aarch64 -cpu cortex-a72 -L $root -0 "\$0" $root/python/bin/python$python "\$@"
END
sed "1c#!$environment/bin/python3" "$environment/lib/python$python/site-packages/bin/trunkline" >"$environment/bin/trunkline"
chmod +x "$environment"/bin/*
env --unset SOURCE_DATE_EPOCH python3 -m compileall -qq "$environment/lib" "$root/python/lib/python$python" || true
"$environment/bin/python3" -c 'import platform, trunkline; print("trunkline", trunkline.__version__, "on", platform.machine())'
chmod -R go+rX "$root"
TIME_LIMIT=300 packaging/test/demo.sh "$environment/bin/trunkline" "$root/native/opt/python/bin/python3"
