"""A store of an older version may contain documents that are invalid now: they stay, and block nothing else."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import apply, put
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.documents.document import Document
from trunkline.errors import DocumentError

pytestmark = pytest.mark.anyio

TOO_MANY_POOLS = [
    given.limits(references_per_address=10),
    given.address("spare", "192.0.2.9"),
    *(given.pool(f"Spare{number}", ["spare"]) for number in range(11)),
]
"""One pool more than the limit; written to the store as an older version would have."""

UNRELATED: list[list[Document]] = [
    [given.zone("example.net")],
    [given.limits(addresses_per_pool=40, references_per_address=10)],
    [given.address("new", "192.0.2.10"), given.pool("New", ["new"])],
    [given.pool("Spare1", [])],
]


@pytest.mark.parametrize("documents", UNRELATED, ids=["a zone", "settings", "a pool", "the way out"])
async def test_existing_problems_do_not_block_other_writes(tmp_path: Path, documents: list[Document]) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(*TOO_MANY_POOLS)
        done = await apply(harness.node, documents, by=given.ANN, why="")
    assert len(done.documents) == len(documents)


@pytest.mark.parametrize(
    "document",
    [given.pool("Spare11", ["spare"]), given.address("spare", "192.0.2.8"), given.limits(references_per_address=9)],
    ids=["one more", "itself", "a stricter limit"],
)
async def test_writes_that_add_problems_are_refused(tmp_path: Path, document: Document) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(*TOO_MANY_POOLS)
        with pytest.raises(DocumentError, match=r"address spare: 1[12] pools refer to it"):
            await put(harness.node, document, by=given.ANN, why="")


IMPOSSIBLE = given.monitor(protocol="http", host="www..example.com")
"""A host that older versions accepted."""


async def test_invalid_document_can_only_be_restored_unchanged(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(IMPOSSIBLE)
        done = await apply(harness.node, [IMPOSSIBLE, given.zone("example.net")], by=given.ANN, why="")
        assert [document.key for document in done.documents] == ["example.net"]
        for changed in (
            IMPOSSIBLE.model_copy(update={"remark": "new"}),
            given.monitor("b", protocol="http", host="a..b"),
        ):
            with pytest.raises(DocumentError, match="is not a valid host name"):
                await put(harness.node, changed, by=given.ANN, why="")
