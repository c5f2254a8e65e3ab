"""A simulation returns what really happens when the servers fail, and changes nothing."""

from pathlib import Path

import pytest
from hypothesis import given as of
from hypothesis import strategies as st

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, healthy
from tests.support.random_configs import ADDRESSES, Situation, situations
from tests.support.waiting import wait_until
from trunkline.control.diagnostics.simulate import Failing, failing_addresses, simulate
from trunkline.documents.document import Document
from trunkline.errors import DocumentError
from trunkline.health.availability import Availability
from trunkline.impact.simulation import simulate_failures
from trunkline.snapshot.changes import answer_changes
from trunkline.steering.memory import documents_to_store

MOBILE_DOWN = Failing(lines=["mobile"])


def with_memory(config, down):
    """With the active members and last good answers that a node stores while these addresses are down."""
    availability = Availability.of(config, given.verdicts(config, down))
    documents, _ = documents_to_store(config, availability, config.access_domains, tidy=False)
    return config.changed(documents, (), config.revision)


@of(situations(), st.frozensets(st.sampled_from(ADDRESSES), min_size=1))
def test_simulation_equals_the_real_result(situation: Situation, failing: frozenset[str]) -> None:
    config = situation.config
    seen = {name for name in situation.down if config.addresses[name].monitors}
    config = with_memory(config, seen)
    present = given.present(config, seen)
    answered = present.state
    result = simulate_failures(present, sorted(failing))
    compiler = answered.compiler
    real = Availability.of(config, given.verdicts(config, seen | failing))
    then = compiler.compile(with_memory(config, seen | failing), real)
    sides = (compiler, answered.compiled), (compiler, then)
    assert {(answer.access_domain, answer.line, answer.before, answer.after) for answer in result.answers} == {
        (change.access_domain, change.line, change.before, change.after)
        for change in answer_changes(*sides, config.access_domains.keys())
    }
    assert set(result.addresses_out) <= {name for name, address in real.addresses.items() if not address.available}


@pytest.mark.anyio
async def test_simulated_answers_appear_when_the_servers_fail(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        result = await simulate(harness.node, Failing(addresses=["left"]))
        assert harness.query("one.example.com") == {"192.0.2.1"}
        (change,) = result.answers
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == set(change.after))


@pytest.mark.anyio
async def test_simulation_changes_nothing(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        published = len(harness.engine.published)
        revision = await harness.store.revision()
        answered = harness.node.published
        await simulate(harness.node, Failing(pools=["Left", "Right"]))
        assert harness.node.published is answered
        assert (len(harness.engine.published), await harness.store.revision()) == (published, revision)


async def tutorial(folder: Path) -> NodeHarness:
    """The tutorial's documents on a node whose servers are all up."""
    harness = NodeHarness(folder)
    config = given.tutorial_config()
    documents: list[Document] = list(config.documents.values())
    domain = config.access_domains["gtm.example.com/A"]
    documents.append(domain.model_copy(update={"enabled": True}))
    await harness.put(*{(document.kind, document.key): document for document in documents}.values())
    for address in config.addresses.values():
        harness.prober.set_result(address.endpoint, UP)
    return harness


@pytest.mark.anyio
async def test_failing_carrier_pool_moves_its_line_to_the_default_line(tmp_path: Path) -> None:
    harness = await tutorial(tmp_path)
    async with harness.running():
        await harness.first_checks()
        result = await simulate(harness.node, MOBILE_DOWN)
        assert result.pools_out == ("Mobile",)
        (lost,) = result.own_lines_lost
        assert (lost.line, lost.rule) == ("mobile", "F1")
        assert result.fallen_back == ()


@pytest.mark.anyio
async def test_fallback_rule_is_returned_when_everything_fails(tmp_path: Path) -> None:
    harness = await tutorial(tmp_path)
    async with harness.running():
        await harness.first_checks()
        result = await simulate(harness.node, Failing(pools=["Global"]))
        assert [fallback.rule for fallback in result.fallen_back] == ["F2"]
        assert len(result.fallen_back[0].after) == 3


def test_failure_of_an_unmonitored_server_is_not_detected() -> None:
    config = given.config(given.address("blind"), given.pool("P", ["blind"]), given.domain(pools=["P"]))
    result = simulate_failures(given.present(config), ["blind"])
    assert (result.unnoticed, result.addresses_out, result.answers) == (("blind",), (), ())


def test_a_line_that_is_lost_within_a_pool_is_reported() -> None:
    members = [{"address": "near", "lines": ["mobile"]}, {"address": "other", "lines": ["default"]}]
    config = given.config(
        given.monitor(),
        given.addresses("near", "other", monitors=["web"]),
        given.pool("P", members, policy="source_nearest"),
        given.domain(pools=["P"]),
    )
    result = simulate_failures(given.present(config), ["near"])
    assert [(loss.line, loss.rule_name) for loss in result.own_lines_lost] == [("mobile", "default_line")]


def test_manually_enabled_server_stays_in_the_answers() -> None:
    address = given.address("kept", monitors=["web"], mode="manual")
    config = given.config(given.monitor(), address, given.pool("P", ["kept"]), given.domain(pools=["P"]))
    result = simulate_failures(given.present(config), ["kept"])
    assert (result.kept_by_hand, result.addresses_out, result.answers) == (("kept",), (), ())


def test_unknown_name_is_reported_with_suggestions() -> None:
    with pytest.raises(DocumentError) as refused:
        failing_addresses(Failing(pools=["Mobil"], lines=["mars"]), given.tutorial_config(), ())
    assert [str(problem) for problem in refused.value.problems] == [
        "query: pool: there is no pool Mobil (did you mean Mobile?)",
        "query: line: there is no line mars (`trunkline lines tree` lists them)",
    ]
