#!/usr/bin/env bash
# install_for_python.sh VERSION FOLDER: makes FOLDER/venv, an environment like .venv for another version of Python.
# Both share the source and the engine, which is built for Python's stable ABI.
set -euo pipefail
version=$1 folder=$PWD/$2
environment=$folder/venv

rm -rf "$folder"
.venv/bin/python -m pip install --quiet "$(grep --only-matching '^uv==[0-9.]*' packaging/build-tools.txt)"

python=$version # uv finds it on PATH, or else downloads it
if ! "python$version" -c '' 2>/dev/null && command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$folder/conda" --override-channels --channel conda-forge "python=$version"
    python=$folder/conda/bin/python
fi
UV_PYTHON_INSTALL_DIR=$folder/uv .venv/bin/uv venv --quiet --seed --no-project --python "$python" "$environment"

.venv/bin/python -m pip freeze --exclude-editable >"$folder/versions.txt"
.venv/bin/uv pip install --quiet --python "$environment" --constraint "$folder/versions.txt" \
    --requirement pyproject.toml --extra dev

cp --recursive .venv/lib/python*/site-packages/trunkline{.pth,-*.dist-info} "$environment/lib/python$version/site-packages"
sed "s|/\.venv/bin/python[0-9.]*|/$2/venv/bin/python|" .venv/bin/trunkline >"$environment/bin/trunkline"
chmod +x "$environment/bin/trunkline"
