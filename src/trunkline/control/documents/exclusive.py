"""Changes that are worked out from the documents of this node, though other nodes write too.

To read the newest documents of all nodes first would take a request to another machine. So a change is worked out from
those that are here, and again from the newest ones if it fails.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace

from trunkline.control.documents.commit import PUBLISH_WITHIN, commit, published, recorded_result, require_revision
from trunkline.documents.config import Config, differences
from trunkline.documents.document import Document
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, TrunklineError, WriteTimeout
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder
from trunkline.store.contract import Edit, IdempotencyKey, Revision
from trunkline.store.document_codec import edit_of

ATTEMPTS = 20
"""How often a change is worked out while other nodes change the same documents."""

Attempt = Callable[[], Awaitable[ApplyResult]]
Condition = Callable[[Config], bool]

Derive = Callable[[Config], Awaitable[Config]]
"""Returns the documents after a change of these, or raises why it cannot be made."""


def no_condition(_: Config) -> bool:
    """Every state of the documents is as the client expects it."""
    return True


async def change(
    node: Node,
    token: IdempotencyKey | None,
    attempt: Attempt,
    is_expected: Condition = no_condition,
    *,
    of_all: bool = False,
) -> ApplyResult:
    """The result of `attempt`, which checks a change against `node.config` and commits it while no other request of
    this node writes. A request that is repeated with the same client token gets the result of the first time.

    `is_expected` says whether documents are at the revision that the client expects. If the newest ones are not, a
    Conflict is final. With `of_all`, the change depends on all documents, such as a rollback: it is worked out from the
    newest ones at once, because it would leave out what this node does not have yet.
    """
    return await published(node, await stored_change(node, token, attempt, is_expected, of_all=of_all))


async def change_to(
    node: Node,
    derive: Derive,
    *,
    by: Holder,
    why: str,
    expected: Revision | None = None,
    token: IdempotencyKey | None = None,
    of_all: bool = False,
) -> ApplyResult:
    """Writes what `derive` makes of the documents; see `change`. `expected` is the revision of the store."""

    async def attempt() -> ApplyResult:
        present = node.config
        require_revision(present, expected)
        candidate = await derive(present)
        edits = await asyncio.to_thread(_edits, present, candidate)
        return await commit(node, (present, candidate), edits, by=by, why=why, token=token, expected=expected)

    return await change(node, token, attempt, lambda config: expected in (None, config.revision), of_all=of_all)


def _edits(present: Config, candidate: Config) -> list[Edit]:
    """They fail if another node has changed one of the documents meanwhile, so that its change is not lost."""
    after = candidate.documents
    revisions = present.revisions
    return [
        edit_of(after[key], revisions.get(key, 0)) if key in after else Edit(*key, None, revisions[key])
        for key in sorted(differences(present, candidate))
    ]


async def stored_change(
    node: Node,
    token: IdempotencyKey | None,
    attempt: Attempt,
    is_expected: Condition = no_condition,
    *,
    of_all: bool = False,
) -> ApplyResult:
    """The same without waiting until the engine answers from it."""
    async with node.writing:
        if of_all and (first := await recorded_result(node, token)):
            return first
        return await _on_newest(node, attempt, lambda: recorded_result(node, token), is_expected)


async def prepared(
    node: Node, token: IdempotencyKey | None, attempt: Attempt, is_expected: Condition = no_condition
) -> ApplyResult:
    """The same for an `attempt` that reads `node.config` to prepare a change, and then makes it by `change`."""
    return await _on_newest(node, attempt, lambda: wait_for_recorded_result(node, token), is_expected)


async def read_ahead(node: Node, documents: Sequence[Document]) -> Sequence[Document]:
    """The same documents, with the records of large zones parsed and written as JSON. Call it before a change: this
    takes many seconds, for which other writers would wait."""
    if not any(isinstance(one, Zone) and one.is_large for one in documents):
        return documents
    stored = node.config.zones

    def read(zone: Zone) -> Zone:
        zone = zone.with_known_records(stored.get(zone.name))
        _ = zone.contents, edit_of(zone)
        return zone

    return await asyncio.to_thread(lambda: [read(one) if isinstance(one, Zone) else one for one in documents])


async def wait_for_recorded_result(node: Node, token: IdempotencyKey | None) -> ApplyResult | None:
    """As `recorded_result`, for callers that do not hold `node.writing`."""
    async with node.writing:
        first = await recorded_result(node, token)
    return await published(node, first) if first else None


async def write_internal(
    node: Node,
    make: Callable[[Config], Edit],
    *,
    by: str,
    why: str,
    token: IdempotencyKey | None,
    published: bool = True,
) -> Revision:
    """Writes a document that no file has, such as a token. Returns its revision when the answers follow, or without
    `published` when this node has it. `make` gets the present documents, in a thread."""
    async with node.writing:
        if token and (first := await node.store.written_with(token)):
            return first.revision
        edit = await asyncio.to_thread(make, node.config)
        revision = await node.store.write([edit], by=by, why=why, at=time.time(), token=token)
        await node.wait_for_revision(revision, published=published, within=PUBLISH_WITHIN)
    return revision


async def _on_newest(
    node: Node, attempt: Attempt, recorded: Callable[[], Awaitable[ApplyResult | None]], is_expected: Condition
) -> ApplyResult:
    is_newest = False
    for number in range(1, ATTEMPTS + 1):
        before = node.config.revision
        result = None
        failure = None
        try:
            result = await attempt()
        except WriteTimeout:
            raise  # the next request to the store would take as long
        except TrunklineError as error:
            failure = error
        # A lower revision is that of an earlier request with the same client token.
        if result and (is_newest or result.revision > before or (result.documents and result.revision == before)):
            return result
        if failure and (number == ATTEMPTS or (is_newest and not isinstance(failure, Conflict))):
            raise failure
        # It failed or changed nothing. Perhaps the documents were old, or the request was made before.
        if first := await recorded():
            return first if first.documents or not result else replace(result, revision=first.revision)
        if node.config.revision == before or not is_expected(node.config):
            break
        is_newest = True
    if failure:
        raise failure
    assert result
    return result
