"""Policies are the modules of their package: adding one takes a single new file."""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path
from textwrap import dedent

import pytest

import trunkline.policies
from tests.support.given import addresses, choice, config, domain, pool
from trunkline.documents.access_domain import AccessDomain
from trunkline.policies import all_policies, find_policy

ROOT = Path(__file__).parents[2]

TRAITS = {
    "fastest": (False, False, False),
    "proximity": (False, False, False),
    "round_robin": (False, True, False),
    "sequence": (False, False, True),
    "source_nearest": (True, False, False),
    "weight": (False, False, False),
}
"""By line, several members in one answer, may keep its active member."""

LAST = dedent("""
    from trunkline.policies.policy import available
    from trunkline.policies.policy import Draw, Picked, Policy
    from trunkline.reasons.reason import text

    def _pick(members, query):
        one = available(members)[-1]
        return Picked(Draw.ALL, (one,), "last", (text(f"last available: {one.name}"),))

    POLICY = Policy(name="last", summary="the last available one by serial", pick=_pick)
""")


@pytest.fixture
def with_last(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """The package with an additional file."""
    (tmp_path / "last.py").write_text(LAST)
    monkeypatch.setattr(trunkline.policies, "__path__", [*trunkline.policies.__path__, str(tmp_path)])
    all_policies.cache_clear()
    yield
    all_policies.cache_clear()
    sys.modules.pop("trunkline.policies.last", None)


def test_the_policies_exist_with_their_properties() -> None:
    assert {
        name: (policy.by_line, policy.several, policy.keeps_active) for name, policy in all_policies().items()
    } == TRAITS


def test_unknown_policy_is_reported_with_the_existing_ones() -> None:
    with pytest.raises(
        ValueError,
        match=r"'wieght' is not a policy: the policies are fastest, proximity, round_robin, .* did you mean weight\?",
    ):
        find_policy("wieght")


def test_document_schema_lists_the_policies() -> None:
    assert AccessDomain.model_json_schema()["properties"]["policy"]["enum"] == list(TRAITS)


@pytest.mark.usefixtures("with_last")
def test_policy_is_added_by_adding_a_file() -> None:
    configuration = config(
        addresses("a", "b", "c"),
        pool("P", ["a"]),
        pool("Q", ["b", "c"], policy="last"),
        domain(pools=["P", "Q"], policy="last"),
    )
    chosen = choice(configuration)
    assert chosen is not None
    assert (chosen.rule, chosen.endpoints) == ("last", ("192.0.2.3",))
    assert str(chosen.reason) == "last available: Q → last available: c"
    assert "last" in AccessDomain.model_json_schema()["properties"]["policy"]["enum"]


def test_removed_policy_is_unknown() -> None:
    with pytest.raises(ValueError, match="'last' is not a policy"):
        domain(policy="last")


@pytest.mark.parametrize("name", TRAITS)
def test_every_policy_has_its_section(name: str) -> None:
    assert f"\n### {name}\n" in (ROOT / "docs" / "steering.md").read_text()


@pytest.mark.slow
def test_other_modules_name_no_policy() -> None:
    compared = {
        (file.name, one.value)
        for file in (ROOT / "src" / "trunkline").rglob("*.py")
        if {"importers", "compare"}.isdisjoint(file.relative_to(ROOT).parts)  # they choose or read policies by name
        for node in ast.walk(ast.parse(file.read_text()))
        if isinstance(node, ast.Compare)
        for part in [node.left, *node.comparators]
        for one in ast.walk(part)
        if isinstance(one, ast.Constant) and one.value in TRAITS
    }
    assert compared == set()
