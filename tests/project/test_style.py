"""The source has one step a line, and names that say what they hold. These are the rules that a program can check."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
FOLDERS = ("src", "octodns-trunkline", "bench", "scripts")

VAGUE_NAMES = {"one", "found", "there", "each", "it", "own", "got", "some", "kept", "WITHIN", "MOST", "FEW", "QUICK"}
DEPENDENT_OPENING = re.compile(r"(The same|Those|That of|Likewise|See above)\b")
COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
CHECKED_NODES = (ast.Name, ast.arg, ast.Assign, ast.IfExp, ast.Expr, *COMPREHENSIONS)


def complaint_about(node):
    """What makes a node of the syntax tree hard to read; None if nothing does."""
    match node:
        case ast.Name(id=name, ctx=ast.Store()) | ast.arg(arg=name) if name in VAGUE_NAMES:
            return f"{name} does not say what it holds"
        case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
            is_swap = set(map(ast.unparse, targets)) == set(map(ast.unparse, values))
            return None if is_swap else "assign one value a line"
        case ast.IfExp(body=ast.IfExp()) | ast.IfExp(orelse=ast.IfExp()):
            return "write nested conditions as statements"
        case ast.Expr(value=ast.Constant(value=str(text))) if DEPENDENT_OPENING.match(text):
            return "write a docstring that stands alone"
    if isinstance(node, COMPREHENSIONS) and any(isinstance(inner, ast.NamedExpr) for inner in ast.walk(node)):
        return "assign in a statement, not in a comprehension"
    return None


def complaints(source):
    """Fields of classes are left out: programs and other nodes know many of them by name."""
    nodes = list(ast.walk(ast.parse(source)))
    classes = [node for node in nodes if isinstance(node, ast.ClassDef)]
    fields = {field.target for node in classes for field in node.body if isinstance(field, ast.AnnAssign)}
    for node in nodes:
        complaint = complaint_about(node) if isinstance(node, CHECKED_NODES) else None
        if complaint and node not in fields:
            yield f"{node.lineno}: {complaint}"


@pytest.mark.parametrize("folder", FOLDERS)
def test_the_source_reads_once(folder):
    paths = [path for path in (ROOT / folder).rglob("*.py") if "target" not in path.parts]
    assert paths
    assert [f"{path.relative_to(ROOT)}:{line}" for path in paths for line in complaints(path.read_text())] == []


@pytest.mark.parametrize(
    ("source", "is_refused"),
    [
        ("names = [one.name for one in pools]", True),
        ("names = [pool.name for pool in pools]", False),
        ("first, count = pools[0], 0", True),
        ("left, right = right, left", False),
        ("kind, name = key", False),
        ("rank = 2 if is_down else 1 if is_slow else 0", True),
        ("names = [name for pool in pools if (name := pool.name)]", True),
        ('def patch():\n    """The same for some fields."""', True),
    ],
)
def test_the_rules_find_what_they_are_for(source, is_refused):
    assert any(complaints(source)) == is_refused
