"""Requests change the configuration only through `submit`, so that none escapes validation or permissions."""

import ast
from pathlib import Path

import pytest

import trunkline

SOURCE = Path(trunkline.__file__).parent

SUBMIT = "control/writes/submit.py"

OTHER_WRITERS = {
    "control/internal_documents.py": "creates the first token, before there is a node",
}
"""The modules of `api` and `control` that write without a request."""


def ways_to_write(text):
    """The attributes in a module's source by which it can write objects."""
    for node in ast.walk(ast.parse(text)):
        if not isinstance(node, ast.Attribute):
            continue
        owner = ast.unparse(node.value).rpartition(".")[2].lstrip("_")
        is_write = node.attr.startswith("write") and owner in ("store", "documents", "node")
        if is_write or node.attr == "change_without_store":
            yield ast.unparse(node)


def test_only_submit_writes_for_requests():
    modules = [path for package in ("api", "control") for path in (SOURCE / package).rglob("*.py")]
    writers = {str(path.relative_to(SOURCE)) for path in modules if any(ways_to_write(path.read_text()))}
    assert writers - OTHER_WRITERS.keys() == {SUBMIT}


def test_submit_has_one_write_and_one_way_past_a_failed_store():
    calls = sorted(call.rpartition(".")[2] for call in ways_to_write((SOURCE / SUBMIT).read_text()))
    assert calls == ["change_without_store", "write"]


@pytest.mark.parametrize(
    "statement",
    [
        "node.store.write(edits)",
        "self._node.documents.write(edits)",
        "node.write(edits)",
        "partial(store.write, edits)",
        "session.change_without_store(put, [])",
    ],
)
def test_the_search_finds_a_write(statement):
    assert any(ways_to_write(statement))
