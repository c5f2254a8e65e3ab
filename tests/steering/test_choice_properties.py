"""Properties of every choice, for any documents, health and stored state."""

from collections.abc import Iterator

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.given import KNOWN_LINES, pool
from tests.support.marks import runs
from tests.support.random_configs import Situation, downs, drawn, situations
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import is_non_preemptive
from trunkline.documents.config import Config
from trunkline.documents.validation.check import check
from trunkline.health.availability import domain_status, lines_without_pool
from trunkline.lines.catalogue import chain
from trunkline.steering.choice import WITHOUT_RECORDS, Choice, Draw
from trunkline.steering.choose import choose, choose_for_each, configured_lines
from trunkline.steering.memory import documents_to_store

pytestmark = pytest.mark.slow

GIVEN = ("sorry.example.net",)
ENABLED = {"enabled": True}

CLIENT_LINES = ["default", "mobile", "cn_mobile_beijing", "telecom", "cn_region_shaanxi"]
client_lines = drawn(lambda chance: chance.choice(CLIENT_LINES))


def views(situation: Situation, line: str) -> Iterator[tuple[AccessDomain, tuple[str, ...]]]:
    """Each access domain, with the lines of the client that it has configured."""
    for domain in situation.config.access_domains.values():
        configured = configured_lines(domain, situation.config)
        yield domain, tuple(code for code in chain(line) if code in configured)


def choices(situation: Situation, line: str) -> Iterator[tuple[AccessDomain, Choice | None]]:
    for domain, lines in views(situation, line):
        yield domain, choose(domain, lines, situation.config, situation.availability)


@given(situations())
def test_generated_documents_are_valid(situation: Situation) -> None:
    assert check(situation.config, KNOWN_LINES) == []


@settings(max_examples=runs(300))
@given(situations(), client_lines)
def test_a_choice_never_has_a_disabled_address_or_pool(situation: Situation, line: str) -> None:
    for _, choice in choices(situation, line):
        for pool_choice in choice.pools if choice and choice.rule != "given_records" else ():
            assert situation.config.pools[pool_choice.name].enabled
            assert all(situation.config.addresses[address.name].enabled for address in pool_choice.addresses)


@given(situations(), client_lines)
def test_there_is_an_answer_exactly_if_an_enabled_pool_has_an_enabled_address(situation: Situation, line: str) -> None:
    for domain, choice in choices(situation, line):
        assert (choice is not None) == bool(situation.enabled_addresses(domain.key))
        assert choice is None or all(pool.addresses for pool in choice.pools)


@given(situations(), client_lines)
def test_an_answer_is_empty_only_if_all_is_down_and_that_is_configured(situation: Situation, line: str) -> None:
    for domain, choice in choices(situation, line):
        failing = choice is not None and not choice.endpoints
        assert failing == (choice is not None and choice.draw in WITHOUT_RECORDS)
        if failing:
            assert domain.all_down in ("servfail", "empty")
            assert not any(situation.availability.pools[ref.pool].available for ref in domain.pools)


@settings(max_examples=runs(300))
@given(situations(), client_lines)
def test_only_available_addresses_are_chosen_unless_there_are_none(situation: Situation, line: str) -> None:
    availability = situation.availability
    for domain, choice in choices(situation, line):
        if choice and choice.rule in ("F2", "F3", "last_good", "given_records", "servfail", "empty"):
            assert not any(availability.pools[ref.pool].available for ref in domain.pools)
        elif choice and choice.rule == "as_if_up":
            assert not domain_status(domain.model_copy(update=ENABLED), situation.config, availability.pools).available
        elif choice:
            assert all(availability.pools[pool.name].available for pool in choice.pools)
            assert all(
                availability.addresses[address.name].available for pool in choice.pools for address in pool.addresses
            )


@settings(max_examples=runs(300))
@given(situations(), client_lines)
def test_when_all_is_down_the_configured_fallback_answers(situation: Situation, line: str) -> None:
    for domain, choice in choices(situation, line):
        if choice is None or any(situation.availability.pools[ref.pool].available for ref in domain.pools):
            continue
        by_rule = {"all_addresses": ("F2", "F3"), "last_good": ("last_good", "F2", "F3")}
        by_rule["as_if_up"] = ("as_if_up",)
        assert choice.rule in by_rule.get(domain.all_down, ("given_records", "servfail", "empty"))
        assert (choice.rule == "given_records") == (domain.all_down == "records")
        assert choice.rule != "given_records" or choice.endpoints == GIVEN
        remembered = situation.config.last_good.get(domain.key)
        assert choice.rule != "last_good" or (remembered and _names(choice) <= set(remembered.addresses))


@settings(max_examples=runs(300))
@given(situations(), client_lines)
def test_as_if_up_answers_as_with_healthy_servers_and_changes_no_other_answer(situation: Situation, line: str) -> None:
    config = situation.config
    healthy = Situation(config, frozenset()).availability
    for original, lines in views(situation, line):
        domain = original.model_copy(update={"all_down": "as_if_up"})
        choice = choose(domain, lines, config, situation.availability)
        if choice is None:
            continue
        if choice.rule == "as_if_up":
            usual = choose(domain, lines, config, healthy)
            assert usual is not None
            assert (choice.draw, choice.endpoints) == (usual.draw, usual.endpoints)
        else:
            assert choice == choose(original, lines, config, situation.availability)


@settings(max_examples=runs(300))
@given(situations(), client_lines)
def test_as_if_up_keeps_clients_on_their_lines_and_the_status_names_these(situation: Situation, line: str) -> None:
    config = situation.config
    available = {name for name, status in situation.availability.pools.items() if status.available}
    for original, _ in views(situation, line):
        domain = original.model_copy(update={"all_down": "as_if_up", "policy": "source_nearest"})
        choice = choose(domain, chain(line), config, situation.availability)
        if choice is None or choice.served is None:
            assert choice is None or "no_line_matches" in choice.reason.codes
            continue
        assert choice.served in chain(line)
        assert (choice.rule == "as_if_up") == (choice.line in lines_without_pool(domain, config, available))


@given(situations(), client_lines)
def test_policies_with_one_answer_choose_one_pool(situation: Situation, line: str) -> None:
    for domain, choice in choices(situation, line):
        if choice and choice.pools and domain.policy in ("sequence", "source_nearest"):
            assert (choice.draw, len(choice.pools)) == (Draw.ALL, 1)


@given(situations(), client_lines)
def test_every_choice_has_a_reason(situation: Situation, line: str) -> None:
    for _, choice in choices(situation, line):
        assert choice is None or (choice.rule and choice.rule_name and str(choice.reason))


@given(situations(), client_lines, st.randoms())
def test_a_choice_depends_on_nothing_but_its_arguments(situation: Situation, line: str, chance: object) -> None:
    """Not on the order of documents, on unrelated documents, or on earlier choices."""
    documents = [*situation.config.documents.values(), pool("unrelated", ["a0"])]
    chance.shuffle(documents)  # type: ignore[attr-defined]
    shuffled = Situation(Config.of(documents, 9), situation.down)
    assert dict(choices(situation, line)) == dict(choices(shuffled, line)) == dict(choices(situation, line))


@given(situations(), st.lists(client_lines, min_size=1, unique=True))
def test_choices_for_many_clients_equal_those_for_each(situation: Situation, many: list[str]) -> None:
    for domain in situation.config.access_domains.values():
        wanted = {lines for line in many for view, lines in views(situation, line) if view is domain}
        choices = choose_for_each(domain, wanted, situation.config, situation.availability)
        for lines in wanted:
            assert choices.get(lines) == choose(domain, lines, situation.config, situation.availability)


@given(situations())
def test_stored_state_is_written_only_once(situation: Situation) -> None:
    """After the write nothing is left to store, and the answers are the same."""
    before = situation.config
    keys = situation.config.access_domains
    put, gone = documents_to_store(before, situation.availability, keys)
    after = Situation(before.changed(put, gone, 2), situation.down)
    assert documents_to_store(after.config, after.availability, keys) == ([], [])
    assert not {(document.kind, document.key) for document in put} & set(gone)
    for domain in before.access_domains.values():
        if domain.enabled and domain.all_down != "last_good":
            answers = [choose(domain, (), case.config, case.availability) for case in (situation, after)]
            assert answers[0] is None or answers[1] is None or answers[0].endpoints == answers[1].endpoints


@given(situations(), st.lists(downs, min_size=1, max_size=4))
def test_the_active_member_stays_as_long_as_it_is_available(situation: Situation, story: list[frozenset[str]]) -> None:
    keys = situation.config.access_domains
    for down in story:
        situation = Situation(situation.config, down)
        put, gone = documents_to_store(situation.config, situation.availability, keys)
        for document in put:
            before = situation.config.active_members.get(document.key)
            owner, _, key = document.key.partition(" ")
            if document.kind == "incumbent" and before and owner == "access_domain":
                assert is_non_preemptive(situation.config.access_domains[key])
                listed = {
                    ref.pool: situation.config.pools[ref.pool] for ref in situation.config.access_domains[key].pools
                }
                assert before.member not in listed or not situation.availability.pools[before.member].available
        situation = Situation(situation.config.changed(put, gone, situation.config.revision + 1), down)


def _names(made: Choice) -> set[str]:
    return {address.name for pool in made.pools for address in pool.addresses}
