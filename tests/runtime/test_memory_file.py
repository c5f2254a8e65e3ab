"""Files in memory."""

from pathlib import Path

import pytest

from trunkline.runtime.memory_file import in_memory


def test_a_python_without_memfd_create_has_files_in_memory_too(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("os.memfd_create", raising=False)
    with in_memory(b"key") as path:
        assert Path(path).read_bytes() == b"key"
        assert Path(path).readlink().name.startswith("memfd:")
