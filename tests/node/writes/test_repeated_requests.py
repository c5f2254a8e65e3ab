"""A client repeats a request with the same idempotency key because it did not receive the response."""

import asyncio
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply, delete, put, request
from tests.support.in_process_node import UP, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.operations import apply as applying
from trunkline.errors import Conflict, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult
from trunkline.store.contract import IdempotencyKey
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

ACCOUNT: dict[str, Any] = {"by": given.ANN, "why": "a test", "idempotency_key": IdempotencyKey.of("one", b"request")}
ELSEWHERE = given.domain("two.example.com", ["Left"], policy="sequence")

REQUESTS: dict[str, Callable[[Node], Awaitable[ApplyResult]]] = {
    "apply": lambda node: apply(node, [ELSEWHERE, given.zone("example.net")], **ACCOUNT),
    "apply of what is": lambda node: apply(node, [given.pool("Left", ["left"])], **ACCOUNT),
    "apply at a revision": lambda node: apply(node, [ELSEWHERE], expected=1, **ACCOUNT),
    "put": lambda node: put(node, ELSEWHERE, **ACCOUNT),
    "put of a new one": lambda node: put(node, given.zone("example.net"), expected=0, **ACCOUNT),
    "delete": lambda node: delete(node, "access_domain", "two.example.com/A", **ACCOUNT),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("request_", REQUESTS.values(), ids=REQUESTS)
async def test_repeated_request_gets_the_first_result_even_after_a_restart(
    tmp_path: Path, request_: Callable[[Node], Awaitable[ApplyResult]]
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = await request_(harness.node)
        assert await request_(harness.node) == first
        await harness.put(given.domain("two.example.com", ["Right"], policy="sequence"), given.zone("example.org"))
    later = harness.restarted()
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        later.prober.set_result(endpoint, UP)
    async with later.running():
        await later.first_checks()
        assert (await request_(later.node)).documents == first.documents
        assert await later.store.revision() == later.node.stored.revision
        assert later.node.stored.access_domains["two.example.com/A"].pools[0].pool == "Right"


async def test_simultaneous_requests_with_one_key_make_one_write(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        answers = await asyncio.gather(*(put(harness.node, ELSEWHERE, **ACCOUNT) for _ in range(10)))
        assert (answers, await harness.store.revision()) == ([answers[0]] * 10, 2)


async def test_repeated_request_waits_while_another_process_has_the_store(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = await put(harness.node, ELSEWHERE, **ACCOUNT)
        async with harness.node.storage.writing:
            async with harness.node.storage.documents.released():
                again = asyncio.create_task(put(harness.node, ELSEWHERE, **ACCOUNT))
                await wait_until(lambda: again.done() or harness.node.storage.writing._waiters)
                assert not again.done()
                other = await harness.store.write([edit_of(given.zone("example.net"))], by="another", why="", at=0.0)
            assert await harness.node.answers.revisions.wait_for(other)
        assert await again == first


async def test_idempotency_key_does_not_bypass_checks_of_another_request(tmp_path: Path) -> None:
    other = {**ACCOUNT, "idempotency_key": IdempotencyKey.of("one", b"another request")}
    async with healthy(NodeHarness(tmp_path)) as harness:
        await put(harness.node, ELSEWHERE, **ACCOUNT)
        with pytest.raises(Conflict, match="token one was used for another request"):
            await delete(harness.node, "zone", "example.com", **other)
        assert "example.com" in harness.node.stored.zones


async def test_refused_request_can_be_repeated_when_it_has_become_valid(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        with pytest.raises(NotFound):
            await delete(harness.node, "zone", "example.net", **ACCOUNT)
        await harness.put(given.zone("example.net"))
        await delete(harness.node, "zone", "example.net", **ACCOUNT)
        assert "example.net" not in harness.node.stored.zones


async def test_repeated_request_gets_the_warnings_about_its_text_again(tmp_path):
    warning = Problem("access_domain two.example.com/A", "enabled", Reason("text", text="written as a number"))
    change = applying.apply([ELSEWHERE], warnings=[warning])
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = await request(harness.node, change, **ACCOUNT)
        assert warning in first.warnings
        assert await request(harness.node, change, **ACCOUNT) == first
