"""A string that is a statement of its own has no effect. It is usually the second half of a message whose parentheses
are missing, and linters take it for documentation."""

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
FOLDERS = ("src", "tests", "bench", "scripts", "packaging", "examples", "octodns-trunkline")


def lone_strings(source: str) -> list[int]:
    """The lines of such statements. Documentation is in triple quotes."""
    lines = source.split("\n")
    return [
        node.lineno
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.Expr) and is_string(node.value) and not is_documentation(lines[node.lineno - 1])
    ]


def is_string(value: ast.expr) -> bool:
    return isinstance(value, ast.JoinedStr) or (isinstance(value, ast.Constant) and isinstance(value.value, str))


def is_documentation(line: str) -> bool:
    return line.lstrip().startswith(('"""', 'r"""'))


@pytest.mark.parametrize(
    ("source", "lines"),
    [
        ('text = "the first half "\n"and the second"', [2]),
        ('text = "the first half "\nf"and {more}"', [2]),
        ('text = ("the first half "\n"and the second")', []),
        ('LIMIT = 1\n"""Documentation."""', []),
    ],
)
def test_lone_strings_are_found(source: str, lines: list[int]) -> None:
    assert lone_strings(source) == lines


@pytest.mark.slow
def test_no_string_is_a_statement_of_its_own() -> None:
    files = [file for folder in FOLDERS for file in (ROOT / folder).rglob("*.py")]
    assert files
    assert [f"{file}:{line}" for file in files for line in lone_strings(file.read_text())] == []
