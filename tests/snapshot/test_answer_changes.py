"""Changed answers: one row for each line, with the answers before and after, and the reason."""

import pytest

from tests.support.given import addresses, availability, carriers, config, domain, monitor, pool, records, zone
from trunkline.documents.config import Config
from trunkline.documents.line import CustomLine
from trunkline.lines.embedded import embedded
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.changes import answer_changes, first_answer_changes
from trunkline.snapshot.compile import Compiled, Compiler

GTM = "gtm.example.com"


def side(config: Config, *down: str) -> tuple[Compiler, Compiled]:
    custom_lines = {line.name: line.networks for line in config.lines.values()}
    compiler = Compiler(carriers().with_custom_lines(custom_lines))
    return compiler, compiler.compile(config, availability(config, set(down)))


def rows(before: Config, after: Config) -> list[tuple[str, tuple[str, ...], tuple[str, ...]]]:
    keys = before.access_domains.keys() | after.access_domains.keys()
    return [(change.line, change.before, change.after) for change in answer_changes(side(before), side(after), keys)]


def near(*lines: list[str], own: CustomLine | None = None) -> Config:
    """Pool P1 on the first lines, P2 on the second, and so on; Pn answers with one address, 192.0.2.n."""
    names = [f"a{number}" for number in range(1, len(lines) + 1)]
    pools = [pool(f"P{number}", [name]) for number, name in enumerate(names, 1)]
    refs = [{"pool": pool_document.name, "lines": on} for pool_document, on in zip(pools, lines, strict=True)]
    steered = domain(GTM, refs, policy="source_nearest")
    return config(addresses(*names), *pools, steered, *([own] if own else []))


OFFICE = CustomLine(name="office", networks=("10.1.7.0/24",))


def test_a_custom_line_without_another_answer_is_no_change() -> None:
    before = near(["mobile"], ["default"])
    assert rows(before, near(["mobile", "office"], ["default"], own=OFFICE)) == []


def test_a_custom_line_changes_the_answer_of_its_clients() -> None:
    before = near(["mobile"], ["default"])
    after = near(["mobile"], ["default", "office"], own=OFFICE)
    assert rows(before, after) == [("office", ("192.0.2.1",), ("192.0.2.2",))]
    assert rows(after, before) == [("office", ("192.0.2.2",), ("192.0.2.1",))]


def test_clients_of_a_removed_line_get_the_answer_of_the_next_wider_one() -> None:
    assert rows(near(["telecom"], ["default"]), near([], ["default"])) == [("telecom", ("192.0.2.1",), ("192.0.2.2",))]


def test_a_new_name_had_no_answer_before() -> None:
    before = near(["default"])
    gone = config(*[document for key, document in before.documents.items() if key[0] != "access_domain"])
    assert rows(gone, before) == [("default", (), ("192.0.2.1",))]
    (change,) = answer_changes(side(before), side(gone), [f"{GTM}/A"])
    assert change == AnswerChange(
        f"{GTM}/A", "default", ("192.0.2.1",), (), "deleted", Reason("deleted"), ttl_before=60
    )


def test_a_changed_ttl_is_listed_on_request() -> None:
    before = near(["mobile"], ["default"])
    steered = before.access_domains[f"{GTM}/A"]
    after = config(*before.changed([steered.model_copy(update={"ttl": 5})], [], 1).documents.values())
    assert answer_changes(side(before), side(after), [f"{GTM}/A"]) == ()
    changes = answer_changes(side(before), side(after), [f"{GTM}/A"], with_ttl=True)
    assert [(change.line, change.after, change.ttl_before, change.ttl_after) for change in changes] == [
        ("mobile", ("192.0.2.1",), 60, 5),
        ("default", ("192.0.2.2",), 60, 5),
    ]


def test_without_steering_the_answer_is_that_of_the_zone() -> None:
    before = near(["default"])
    for record in (("gtm", "A", "192.0.2.9"), ("*", "A", "192.0.2.9")):
        hosted = config(*before.documents.values(), zone("example.com", records(*record)))
        gone = config(*[document for key, document in hosted.documents.items() if key[0] != "access_domain"])
        assert rows(gone, hosted) == [("default", ("192.0.2.9",), ("192.0.2.1",))]
        assert rows(hosted, gone) == [("default", ("192.0.2.1",), ("192.0.2.9",))]


def test_an_equal_answer_of_the_zone_is_no_change() -> None:
    hosted = config(*near(["default"]).documents.values(), zone("example.com", records("gtm", "A", "192.0.2.1")))
    gone = config(*[document for key, document in hosted.documents.items() if key[0] != "access_domain"])
    assert rows(hosted, gone) == []


def test_a_change_to_servfail_is_listed() -> None:
    members = addresses("a", monitors=["web"])
    configuration = config(monitor("web"), members, pool("P", ["a"]), domain(GTM, ["P"], all_down="servfail"))
    (change,) = answer_changes(side(configuration), side(configuration, "a"), [f"{GTM}/A"])
    assert (change.before, change.after) == (("192.0.2.1",), ("SERVFAIL",))
    assert change.because == "nothing available → SERVFAIL"


def test_the_changes_after_the_first_ones_are_counted() -> None:
    parsed_zone = zone("example.com", records("d", "A", "192.0.2.1"), records("e", "A", "192.0.2.9"))
    before = config(*near(["mobile"], ["default"]).documents.values(), parsed_zone)
    (steered,) = before.access_domains.values()
    names = [f"{letter}.example.com" for letter in "hbdfagce"]
    others = [steered.model_copy(update={"name": name, "enabled": name[0] != "c"}) for name in names]
    after = before.changed(others, [("access_domain", steered.key)], 2)
    sides = side(before), side(after)
    keys = before.access_domains.keys() | after.access_domains.keys()
    changes = answer_changes(*sides, keys)
    assert len(changes) == 15
    for most in range(1, 20):
        assert first_answer_changes(*sides, keys, most) == (changes[:most], len(changes))


def test_a_custom_line_across_two_carriers_has_a_row_for_each_former_answer() -> None:
    offices = CustomLine(name="office", networks=("10.1.7.0/24", "10.2.7.0/24"))
    before = near(["mobile"], ["telecom"], ["default"])
    after = near(["mobile"], ["telecom"], ["default", "office"], own=offices)
    assert sorted(rows(before, after)) == [
        ("office", ("192.0.2.1",), ("192.0.2.3",)),
        ("office", ("192.0.2.2",), ("192.0.2.3",)),
    ]
    other = domain("a.example.com", ["P1"])
    _, count = first_answer_changes(side(before), side(after.changed([other], [], 2)), [other.key, f"{GTM}/A"], 1)
    assert count == 3


def test_each_of_many_different_settings_has_its_own_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.snapshot.changes.MAX_CACHED_SETTINGS", 1)

    def with_other_ttl(documents: Config) -> Config:
        other = documents.access_domains[f"{GTM}/A"].model_copy(update={"name": "www.example.com", "ttl": 5})
        return documents.changed([other], [], 2)

    before = with_other_ttl(near(["telecom"], ["default"]))
    after = with_other_ttl(near([], ["default"]))
    assert rows(before, after) == [("telecom", ("192.0.2.1",), ("192.0.2.2",))] * 2


def test_without_steering_a_wildcard_cname_of_the_zone_answers() -> None:
    hosted = config(*near(["default"]).documents.values(), zone("example.com", records("*", "CNAME", "example.net.")))
    gone = hosted.changed([], [("access_domain", f"{GTM}/A")], 2)
    assert rows(hosted, gone) == [("default", ("192.0.2.1",), ("example.net",))]


def test_the_log_has_one_change_for_the_regions_that_move_to_the_same_site() -> None:
    sites = "Frankfurt", "Virginia", "Singapore"
    pools = [pool(site, [site], site=site) for site in sites]
    before = config(zone(), addresses(*sites), pools, domain(pools=sites, policy="proximity"))
    after = before.changed([domain(pools=sites[1:], policy="proximity")], [], 2)
    compiler = Compiler(embedded())
    sides = [(compiler, compiler.compile(version, availability(version))) for version in (before, after)]
    logged, total = first_answer_changes(*sides, before.access_domains, 100)
    by_line = answer_changes(*sides, before.access_domains)
    assert {(row.regions, row.after) for row in logged} == {(row.regions, row.after) for row in by_line}
    assert total == len({row.regions for row in logged}) < len(by_line)
