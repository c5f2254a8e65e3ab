"""Modules are imported without their optional packages."""

import importlib
from pathlib import Path

import pytest

from trunkline.runtime.lean_imports import import_without


def test_optional_package_is_hidden_only_from_that_import(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "paint.py").touch()
    (tmp_path / "printer.py").write_text("try:\n    import paint\nexcept ImportError:\n    paint = None\n")
    monkeypatch.syspath_prepend(tmp_path)
    import_without(("paint",), "printer")
    assert importlib.import_module("printer").paint is None
    paint = importlib.import_module("paint")
    import_without(("paint",), "printer")
    assert importlib.import_module("paint") is paint
