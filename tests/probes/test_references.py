"""References: how they are displayed, and how rarely they are probed."""

from __future__ import annotations

import asyncio

import pytest

from trunkline.errors import CannotProbe
from trunkline.probes import prober
from trunkline.probes.prober import Reference, References

ROUTER = Reference("192.0.2.1")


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
    monkeypatch.setattr(prober, "REFERENCE_TEST_GAP", 0.2)
    queries: list[float] = []
    answers = True
    clock = asyncio.get_running_loop().time

    async def query(reference: Reference) -> bool:
        queries.append(clock())
        return answers

    monkeypatch.setattr(prober, "_test", query)
    references = References([ROUTER])
    await asyncio.gather(*(references.require_answer() for _ in range(100)))
    assert len(queries) == 1
    answers = False
    with pytest.raises(CannotProbe, match=r"the reference address 192\.0\.2\.1 does not respond either"):
        await references.require_answer()
    assert queries[1] - queries[0] > 0.19


@pytest.mark.anyio
async def test_reference_that_may_not_be_probed_excuses_no_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    async def refuse(reference: Reference) -> bool:
        raise CannotProbe("this process may not ping")

    monkeypatch.setattr(prober, "_test", refuse)
    await References([ROUTER]).require_answer()
