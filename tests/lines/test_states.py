"""The lines of states: their names, people and networks."""

import pytest

from tests.lines.one_network import best_line, table_of
from trunkline.documents.line import CustomLine
from trunkline.documents.line_names import code_of_line, is_state, line_named, names_of_line
from trunkline.documents.line_references import line_codes
from trunkline.documents.regions import population_of, states_below
from trunkline.documents.sites import population_centres, stored_site
from trunkline.line_tables.formats.cidr import facts_of_line
from trunkline.lines.catalogue import US_WEST, ancestors, catalogue, country_line, states
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.embedded import all_states
from trunkline.lines.layer import Facts
from trunkline.lines.networks import parse_network
from trunkline.lines.states import rows_of_states
from trunkline.lines.unmatched import line_warnings
from trunkline.results.line_table import DIVISIBLE_COUNTRIES

US = "os_namerica_us"
TEXAS = "os_namerica_us_tx"
IN_TEXAS = Facts(country="US"), Facts(province="US-TX")


def test_all_lists_have_the_same_states() -> None:
    assert set(filter(is_state, catalogue())) == {state.line for state in states().values()}
    assert {facts.province for facts in all_states().facts[1:]} == states().keys()
    assert {state.country.lower(): country_line(state.country) for state in states().values()} == DIVISIBLE_COUNTRIES
    assert states().keys().isdisjoint({"IN-AR", "IN-JK", "IN-LA"})
    assert len(states_below(US_WEST)) == 13


def test_people_are_counted_once() -> None:
    for parent in {ancestors(state.line)[0] for state in states().values()}:
        assert population_of({parent, *states_below(parent)}) == population_centres()[parent].population


def test_every_state_is_found_by_its_names_and_codes() -> None:
    for iso, state in states().items():
        assert set(map(line_named, (iso, *names_of_line(state.line)))) == {state.line}


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("Texas, USA", TEXAS),
        ("美国得克萨斯州", TEXAS),
        ("东京", "os_asia_jp_13"),
        ("sao paulo", "os_samerica_br_sp"),
        ("Georgia", "os_asia_ge"),
        ("Georgia, US", "os_namerica_us_ga"),
        ("北方", None),
    ],
)
def test_usual_spellings(text: str, line: str | None) -> None:
    assert line_named(text) == line


def test_the_centres_of_states_are_no_sites() -> None:
    assert stored_site("Texas") == "Dallas"
    with pytest.raises(ValueError, match="not a known site"):
        stored_site("Nunavut")


def test_custom_lines_keep_their_meaning() -> None:
    assert line_codes([code_of_line("Texas")], {"texas"}) == ("texas",)
    table = apply_custom_lines(table_of(*IN_TEXAS), [CustomLine(name=TEXAS, networks=("11.1.0.0/16",))])
    assert [table.find(client).lines[0] for client in ("11.1.0.1", "11.2.0.1")] == [TEXAS, US]


@pytest.mark.parametrize(
    ("above", "line"),
    [
        (Facts(country="US"), TEXAS),
        (Facts(country="US", province="US-Other"), TEXAS),
        (Facts(country="US", province="US-West"), TEXAS),
        (facts_of_line(US_WEST), US_WEST),
        (Facts(province="GD"), TEXAS),
        (Facts(country="CA"), "os_namerica_ca"),
        (Facts(country="CN"), "internal"),
        (facts_of_line("Ontario"), "os_namerica_ca_on"),
    ],
)
def test_a_state_remains_unless_a_higher_layer_contradicts_it(above: Facts, line: str) -> None:
    assert best_line(*IN_TEXAS, above) == line


@pytest.mark.parametrize(
    ("network", "count", "expected"),
    [
        ("2600:0:{}::/48", 8, {"US-TX", "US-OH"}),
        ("2600:0:{}::/48", 9, {"US-TX"}),
        ("11.0.{}.0/24", 9, {"US-TX", "US-OH"}),
    ],
)
def test_only_alternating_ipv6_goes_to_its_majority(network: str, count: int, expected: set[str]) -> None:
    rows = [(*parse_network(network.format(n)), Facts(evidence="US-OH" if n % 2 else "US-TX")) for n in range(count)]
    assert {facts.province for *_, facts in rows_of_states(rows)} == expected


def test_the_warning_about_an_undivided_country_names_the_command() -> None:
    (warning,) = line_warnings([TEXAS, "os_asia_jp_13", "os_namerica_us_oh"], table_of(Facts(country="US")).unmatched)
    assert "`trunkline lines divide us jp`" in str(warning)
