"""The layers of packages, and the interface to the compiled engine."""

import ast
import inspect
import subprocess
import sys
from pathlib import Path

import pytest

from trunkline import _engine

ROOT = Path(__file__).parents[2]
SOURCES = ROOT / "src" / "trunkline"


def imports_of(file: Path) -> set[str]:
    """The full names of modules, and of what is taken from them, that a file imports anywhere in it."""
    names: set[str] = set()
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            names.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            names.update(f"{node.module}.{alias.name}" for alias in node.names)
    return names


def test_one_module_imports_the_compiled_code() -> None:
    importers = {
        str(file.relative_to(SOURCES)): name
        for file in SOURCES.rglob("*.py")
        if "_engine" in file.read_text()
        for name in imports_of(file)
        if f"{name}.".startswith("trunkline._engine.")
    }
    assert importers == {"engine.py": "trunkline._engine"}


def test_the_type_stub_of_the_engine_matches_its_methods() -> None:
    stubs = [
        document
        for document in ast.parse((SOURCES / "_engine.pyi").read_text()).body
        if isinstance(document, ast.ClassDef)
    ]
    declared = {
        (stub.name, method.name): [argument.arg for argument in method.args.args if argument.arg != "self"]
        for stub in stubs
        for method in stub.body
        if isinstance(method, ast.FunctionDef) and method.name != "__init__"
    }
    present = {
        (stub.name, name): [parameter for parameter in inspect.signature(method).parameters if parameter != "self"]
        if callable(method)
        else []
        for stub in stubs
        for name, method in vars(getattr(_engine, stub.name)).items()
        if not name.startswith("_")
    }
    assert declared == present


@pytest.mark.slow
@pytest.mark.long_form  # `make check` runs it too
def test_import_linter_accepts_all_imports() -> None:
    lint = Path(sys.executable).with_name("lint-imports")
    done = subprocess.run([lint, "--no-cache"], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout


def test_every_package_has_a_layer() -> None:
    plan = (ROOT / ".importlinter").read_text().partition("layers =")[2].partition("[")[0]
    named = set(plan.replace(":", " ").replace("|", " ").split())
    packages = {path.stem for path in SOURCES.iterdir() if path.suffix == ".py" or (path / "__init__.py").exists()}
    assert named == packages - {"__init__"}
