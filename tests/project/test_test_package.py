"""`tests` is one package. What several test files need is in a helper module, so each file can change alone."""

import re
from pathlib import Path

TESTS = Path(__file__).parents[1]
IMPORT_OF_A_TEST_FILE = re.compile(r"^ *(?:from|import) (?:tests\b|\.).*\btest_\w+.*", re.MULTILINE)


def test_every_folder_with_tests_is_a_package() -> None:
    folders = {file.parent for file in TESTS.rglob("test_*.py")}
    assert folders
    assert [folder for folder in folders if not (folder / "__init__.py").exists()] == []


def test_no_file_imports_a_test_file() -> None:
    imports = {file: IMPORT_OF_A_TEST_FILE.findall(file.read_text()) for file in TESTS.rglob("*.py")}
    assert {file: lines for file, lines in imports.items() if lines} == {}
