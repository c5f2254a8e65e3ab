"""`trunkline nodes list` says in words whether the nodes give the same answers."""

from types import SimpleNamespace
from typing import Any

from trunkline.cli.commands.nodes import _answers


def test_answers_are_compared_with_those_of_most_nodes_or_else_the_primary() -> None:
    roles_and_digests = {"ns2": ("replica", "b"), "ns1": ("primary", "a"), "ns3": ("replica", "b")}
    nodes: list[Any] = [
        SimpleNamespace(name=name, role=role, digest=digest) for name, (role, digest) in roles_and_digests.items()
    ]
    assert [_answers(node, nodes) for node in nodes] == ["same", "different", "same"]
    assert [_answers(node, nodes[:2]) for node in nodes] == ["different", "same", ""]
