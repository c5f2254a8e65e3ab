"""References: how they are displayed, and how rarely they are probed."""

from __future__ import annotations

import asyncio
from time import monotonic

import pytest

from trunkline.checks import reach
from trunkline.checks.reach import Checked, Reach, Reference
from trunkline.errors import CannotProbe

ROUTER = Reference("192.0.2.1")
LEFT = Checked("192.0.2.10", 80, "web")
RIGHT = Checked("192.0.2.11", 80, "web")


@pytest.mark.parametrize(
    ("reference", "text"),
    [(ROUTER, "192.0.2.1"), (Reference("192.0.2.1", 53), "192.0.2.1:53"), (Reference("::1", 53), "[::1]:53")],
)
def test_reference_is_displayed_as_configured(reference: Reference, text: str) -> None:
    assert str(reference) == text


@pytest.mark.anyio
async def test_simultaneous_failures_share_one_reference_check_made_after_them(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(reach, "REFERENCE_TEST_GAP", 0.2)
    queries: list[float] = []
    answers = True

    async def query(reference: Reference) -> bool:
        queries.append(monotonic())
        return answers

    monkeypatch.setattr(reach, "_test", query)
    location = Reach([ROUTER])
    began = monotonic()
    await asyncio.gather(*(location.note_silence(LEFT, 60, began, 5) for _ in range(100)))
    await location.note_silence(RIGHT, 60, began, 5)  # the test was made while this check was waiting
    assert len(queries) == 1
    answers = False
    with pytest.raises(CannotProbe, match=r"the reference address 192\.0\.2\.1 does not respond either"):
        await location.note_silence(LEFT, 60, monotonic(), 5)
    assert queries[1] - began > 0.19


@pytest.mark.anyio
async def test_check_does_not_wait_for_the_next_reference_check_beyond_its_timeout(monkeypatch):
    async def query(reference):
        return True

    monkeypatch.setattr(reach, "REFERENCE_TEST_GAP", 3600)
    monkeypatch.setattr(reach, "_test", query)
    location = Reach([], lambda: ["https://ns2.example"])
    async with asyncio.timeout(60):
        assert await location.note_silence(LEFT, 60, monotonic(), 0.01)
        assert await location.note_silence(RIGHT, 60, monotonic(), 0.01)


@pytest.mark.anyio
async def test_reference_that_may_not_be_probed_excuses_no_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    async def refuse(reference: Reference) -> bool:
        raise CannotProbe("this process may not ping")

    monkeypatch.setattr(reach, "_test", refuse)
    assert await Reach([ROUTER]).note_silence(LEFT, 60, monotonic(), 5)


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("other_server", "urls", "node_responds", "proxy", "result"),
    [
        (True, ["https://ns2.example"], False, "", "reaches"),
        (False, ["https://ns2.example"], True, "", "reaches"),
        (False, ["https://ns2.example"], False, "", "no other server or node responds either"),
        (False, ["https://ns2.example"], False, "http://127.0.0.1:3128", "isolated"),
        (False, [], False, "", "isolated"),
    ],
)
async def test_without_references_other_servers_and_then_other_nodes_are_the_evidence(
    monkeypatch, other_server, urls, node_responds, proxy, result
):
    async def query(reference):
        assert reference == Reference("ns2.example", 443)
        return node_responds

    monkeypatch.setattr(reach, "_test", query)
    monkeypatch.setattr(reach, "getproxies", lambda: {"https": proxy} if proxy else {})
    location = Reach([], lambda: urls)
    location.note_response(LEFT, 60)
    location.note_response(RIGHT, 60 if other_server else 0)
    try:
        found = "reaches" if await location.note_silence(LEFT, 60, monotonic(), 5) else "isolated"
    except CannotProbe as error:
        found = str(error)
    assert found == result
