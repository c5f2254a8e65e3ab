"""Which clients and servers the counted queries belong to, and where spill-over sends them."""

import pytest

from tests.support import given
from tests.support.line_table import table
from tests.support.sites import KEY, Sites, carrier_domain, sites
from trunkline.impact.load.spilled_lines import find_spills
from trunkline.impact.load.traffic import divide, queries_with_views

SETUP = Sites.of(sites(dict.fromkeys(("mobile", "telecom", "unicom"))), carrier_domain())
COMPILED = SETUP.compile({})
COUNTS = {
    **SETUP.rates({KEY: {"mobile": 100, "telecom": 20, "default": 3}}),
    ("deleted.example.com/A", ("default",)): (7,),
}


def test_queries_for_a_name_that_is_no_longer_steered_reach_no_server() -> None:
    assert divide(COUNTS, COMPILED, SETUP.compiler.table).addresses == {"mobile": 100, "telecom": 23}


def test_clients_that_only_a_newer_line_table_has_are_left_out() -> None:
    newer = table({"10.1.0.0/16": ["mobile"], "10.2.0.0/16": ["telecom"], "10.4.0.0/16": ["mobile", "unicom"]})
    assert divide(COUNTS, COMPILED, newer).addresses == {"mobile": 100, "telecom": 23}


@pytest.mark.parametrize(("lines", "expected"), [([], 123), (["mobile"], 100), (["mobile", "telecom"], 120)])
def test_the_queries_of_some_clients_are_counted(lines: list[str], expected: int) -> None:
    views = frozenset(view for view in COMPILED.choices[KEY] if view[0] in lines)
    asked = {KEY: views, "deleted.example.com/A": frozenset()}
    assert queries_with_views(COUNTS, COMPILED, SETUP.compiler.table, asked) == {KEY: expected}


def test_the_spill_of_a_name_without_lines_concerns_all_clients() -> None:
    steered = given.domain(pools=["small", "large"], policy="sequence", spill_over=True)
    spills = find_spills(Sites.of(sites({"small": 10, "large": 100}), steered).compile({KEY: {"default": 40}}))
    assert spills
    assert "all clients get 25 % small (full), 75 % large" in str(spills.reason)
