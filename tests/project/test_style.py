"""The source has one step a line. These are the rules that a program can check."""

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
FOLDERS = ("src", "octodns-trunkline", "bench", "scripts")

COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
CHECKED_NODES = (ast.Assign, ast.IfExp, *COMPREHENSIONS)


def complaint_about(node):
    """What makes a node of the syntax tree hard to read; None if nothing does."""
    match node:
        case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
            is_swap = set(map(ast.unparse, targets)) == set(map(ast.unparse, values))
            return None if is_swap else "assign one value a line"
        case ast.IfExp(body=ast.IfExp()) | ast.IfExp(orelse=ast.IfExp()):
            return "write nested conditions as statements"
    if isinstance(node, COMPREHENSIONS) and any(isinstance(inner, ast.NamedExpr) for inner in ast.walk(node)):
        return "assign in a statement, not in a comprehension"
    return None


def complaints(source):
    for node in ast.walk(ast.parse(source)):
        complaint = complaint_about(node) if isinstance(node, CHECKED_NODES) else None
        if complaint:
            yield f"{node.lineno}: {complaint}"


@pytest.mark.slow
@pytest.mark.long_form  # `make check` runs it too
@pytest.mark.parametrize("folder", FOLDERS)
def test_the_source_reads_once(folder):
    paths = [path for path in (ROOT / folder).rglob("*.py") if "target" not in path.parts]
    assert paths
    assert [f"{path.relative_to(ROOT)}:{line}" for path in paths for line in complaints(path.read_text())] == []


@pytest.mark.parametrize(
    ("source", "is_refused"),
    [
        ("names = [pool.name for pool in pools]", False),
        ("first, count = pools[0], 0", True),
        ("left, right = right, left", False),
        ("kind, name = key", False),
        ("rank = 2 if is_down else 1 if is_slow else 0", True),
        ("names = [name for pool in pools if (name := pool.name)]", True),
    ],
)
def test_the_rules_find_what_they_are_for(source, is_refused):
    assert any(complaints(source)) == is_refused
