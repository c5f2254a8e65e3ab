#!/usr/bin/env bash
# Builds native packages from a wheel: build.sh ARCHITECTURE WHEEL OUTPUT-FOLDER FORMAT ... (deb, rpm)
# COMPRESSION=gzip is faster, for tests.
#
# The packages contain a virtual environment without a Python: python.sh finds an installed one. So one package fits all
# distributions.
set -euo pipefail
architecture=$1 wheel=$2 output=$3
shift 3
here=packaging/native
build=build/native/$architecture
environment=$build/root/usr/lib/trunkline
packages=$environment/lib/python3/site-packages
toolchain=$(rustc --print sysroot)
strip=$(find "$toolchain" -name rust-objcopy)
VERSION=$(basename "$wheel" | cut -d- -f2)
VERSION=${VERSION/.dev/\~dev} # sorts below the release
export VERSION ARCHITECTURE=$architecture BUILD=$build
python=3.15

rm -rf "$build"
mkdir -p "$packages" "$environment"/{bin,system,local}
options=(--quiet --link-mode copy --target "$packages" --python-version "$python" --python-platform "$architecture-manylinux_2_28")
uv pip install "${options[@]}" --only-binary :all: --require-hashes --requirement packaging/requirements.txt
uv pip install "${options[@]}" --no-deps "$wheel"
rm -rf "${packages:?}"/{bin,.lock}
ln -s python3 "$environment/lib/python$python"
ln -s "/usr/bin/python$python" "$environment/system/"
ln -s "/usr/local/bin/python$python" "$environment/local/"

# What is not needed at run time: debugging symbols, sources of compiled modules, tests, and lists of files, now wrong.
find "$packages" -name '*.so' -exec env LD_LIBRARY_PATH="$toolchain/lib" "$strip" --strip-unneeded {} \;
find "$packages" -type f \( -name '*.c' -o -name '*.h' -o -name '*.pyx' -o -name '*.pxd' -o -name '*.pyi' \
    -o -name RECORD -o -name direct_url.json -o -name 'uv_*.json' -o -name '_testcapi*' \) -delete
find "$packages" -type d \( -name tests -o -name __pycache__ \) -prune -exec rm -rf {} +
# 6.8 MB of libraries for charts, tables and JSON that the console does not use
rm "$packages"/nicegui/elements/{plotly,aggrid,json_editor}/dist/index.js

install --mode=755 "$here/python.sh" "$environment/bin/python3"
echo 'include-system-site-packages = false' > "$environment/pyvenv.cfg"
cp "$here/main.py" "$environment/bin/trunkline"
chmod -R u=rwX,go=rX "$build/root"
find "$packages" -type f -exec chmod a-x {} +

for unit in trunkline.service trunkline-agent.service trunkline-backup.service; do
    sed 's|/opt/trunkline/bin/|/usr/bin/|' "packaging/$unit" > "$build/$unit"
done
{ cat NOTICE; printf '\nThe licences of the Python packages are in %s.\n' "/${packages#"$build"/root/}/*.dist-info"; } > "$build/copyright"
gzip -9nc > "$build/changelog.Debian.gz" <<END
trunkline ($VERSION-1) unstable; urgency=medium

  * Release $VERSION; changelog.gz says what is new.

 -- $MAINTAINER  $(date --utc --rfc-email --date "@$SOURCE_DATE_EPOCH")
END
gzip -9nc CHANGELOG.md > "$build/changelog.gz"

# Completion and the man page are written by the commands themselves, which need the packages of this machine's
# architecture: build that one first.
export PYTHONPATH=${packages/$architecture/$(uname -m)} PYTHONDONTWRITEBYTECODE=1
for shell in bash zsh fish; do
    _TRUNKLINE_COMPLETE=source_$shell python3 "$environment/bin/trunkline" > "$build/$shell"
done
python3 "$here/man_page.py" "$build/trunkline.1"
gzip -9n "$build/trunkline.1"

sed "s/compression: xz/compression: ${COMPRESSION:-xz}/" "$here/nfpm.yaml" > "$build/nfpm.yaml"
for format in "$@"; do
    nfpm package --config "$build/nfpm.yaml" --packager "$format" --target "$output"
done
large=$(find "$output" -name '*.deb' -size +47000000c)
[ -z "$large" ] || { echo "larger than 47 MB: $large" >&2; exit 1; }
