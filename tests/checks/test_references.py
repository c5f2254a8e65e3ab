"""References: how they are displayed, and how rarely they are probed."""

import asyncio
from contextlib import nullcontext
from time import monotonic

import pytest

from trunkline.checks import reach
from trunkline.checks.reach import Checked, Reach, Reference
from trunkline.errors import CannotProbe
from trunkline.runtime import proxies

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
        await location.note_silence(LEFT, 60, monotonic(), 0.01)
        await location.note_silence(RIGHT, 60, monotonic(), 0.01)


PING = Reference("192.0.2.2")
NODE = ["https://ns2.example"]
DIRECT = "10.0.0.0/8"


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("references", "urls", "responding", "proxy", "error"),
    [
        ([], NODE, ["ns2.example"], "", ""),
        ([], NODE, [RIGHT.server], "", ""),
        ([], NODE, [], "", "no other server or node responds either"),
        ([], NODE, [], "http://127.0.0.1:3128", ""),
        ([], NODE, [], "ftp://unusable", ""),
        ([], ["https://10.0.0.1:8443"], [], "http://127.0.0.1:3128", "no other server or node responds either"),
        ([], [], [], "", ""),
        ([ROUTER], NODE, [ROUTER.address], "", ""),
        ([ROUTER], NODE, ["ns2.example", RIGHT.server], "", "the reference address 192.0.2.1 does not respond either"),
        ([PING], [], [], "", ""),
        ([PING], NODE, [], "", "no other server or node responds either"),
        ([PING, ROUTER], NODE, ["ns2.example"], "", "the reference addresses"),
    ],
)
async def test_a_failure_counts_only_if_something_responds_after_the_check_began(
    monkeypatch, references, urls, responding, proxy, error
):
    async def query(reference):
        if reference == PING:
            raise CannotProbe("this process may not ping")
        return reference.address in responding

    monkeypatch.setattr(reach, "_test", query)
    monkeypatch.setattr(reach, "NODES_HEAD_START", 0.0)
    monkeypatch.setattr(proxies, "getproxies_environment", lambda: {"https": proxy, "no": DIRECT} if proxy else {})
    location = Reach(references, lambda: urls)
    location.note_response(LEFT, 300)
    location.note_response(RIGHT, 300)
    with pytest.raises(CannotProbe, match=error) if error else nullcontext():
        await location.note_silence(LEFT, 60, monotonic(), 5)
    assert location.has_references == (ROUTER in references)
