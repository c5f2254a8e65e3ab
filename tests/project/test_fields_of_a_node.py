"""Only the package `node` assigns to the fields of a node and of its parts, so reading it shows all their values."""

import ast
from pathlib import Path

import pytest

import trunkline

SOURCE = Path(trunkline.__file__).parent

PACKAGES_WITH_A_NODE = ("api", "control", "replication", "serve")


def leads_to_node(expression, parts):
    """Whether the expression is a node, or an attribute of one at any depth. `parts` are variables that hold such."""
    if isinstance(expression, ast.Name):
        return expression.id == "node" or expression.id in parts
    if isinstance(expression, ast.Attribute):
        is_node = expression.attr.lstrip("_") == "node"
        return is_node or ast.unparse(expression) in parts or leads_to_node(expression.value, parts)
    return False


def assigned_fields(text):
    """The fields of a node and of its parts to which a module's source assigns."""
    tree = ast.parse(text)
    parts = set()
    for statement in ast.walk(tree):
        if isinstance(statement, ast.Assign) and leads_to_node(statement.value, parts):
            parts.update(map(ast.unparse, statement.targets))
    return [
        ast.unparse(target)
        for target in ast.walk(tree)
        if isinstance(target, ast.Attribute)
        and isinstance(target.ctx, ast.Store)
        and leads_to_node(target.value, parts)
    ]


@pytest.mark.slow
@pytest.mark.long_form  # `make check` runs it too
def test_nothing_outside_the_node_assigns_to_its_fields():
    modules = [path for package in PACKAGES_WITH_A_NODE for path in (SOURCE / package).rglob("*.py")]
    assert {str(path): fields for path in modules if (fields := assigned_fields(path.read_text()))} == {}


def test_no_part_is_completed_from_outside():
    for path in [SOURCE / "node" / "node.py", *(SOURCE / "node" / "parts").glob("*.py")]:
        attributes = [found for found in ast.walk(ast.parse(path.read_text())) if isinstance(found, ast.Attribute)]
        owners = {ast.unparse(attribute.value) for attribute in attributes if isinstance(attribute.ctx, ast.Store)}
        assert owners <= {"self"}, path


def test_no_other_package_has_a_node():
    users = [path for path in SOURCE.rglob("*.py") if "trunkline.node.node" in path.read_text()]
    assert {path.relative_to(SOURCE).parts[0] for path in users} <= set(PACKAGES_WITH_A_NODE)


@pytest.mark.parametrize(
    ("source", "is_found"),
    [
        ("node.dns = ()", True),
        ("self._node.loops.cluster = members", True),
        ("members.node.alerts.last += 1", True),
        ("count, node.place = 1, ''", True),
        ("staged = node.staged; staged.first_nodes = self", True),
        ("self._tables = node.line_tables; self._tables.waiting = None", True),
        ("self._node = node", False),
        ("members.role = node.place", False),
    ],
)
def test_every_form_of_assignment_is_found(source, is_found):
    assert bool(assigned_fields(source)) == is_found
