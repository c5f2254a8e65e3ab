"""A missing store is an error if the node has saved anything before. A new node needs a name of its own."""

import time
from pathlib import Path

import pytest

from tests.support.memory_store import MemoryStore
from tests.support.store_primary import StorePrimary
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import StoreUnreadable, TrunklineError, Unauthorized, Unreachable
from trunkline.serve import open_store as opening
from trunkline.serve.open_store import open_store
from trunkline.serve.settings import Settings
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


async def test_an_empty_folder_gets_a_new_store(tmp_path: Path) -> None:
    store = await open_store(Settings(tmp_path))
    assert await store.revision() == 1
    await store.close()


@pytest.mark.parametrize("left", ["snapshot.bin", "documents.jsonl"])
async def test_a_folder_with_saved_state_does_not(tmp_path: Path, left: str) -> None:
    """Documents are saved before the first snapshot, which waits for the first health checks."""
    (tmp_path / left).touch()
    with pytest.raises(StoreUnreadable, match="was removed or replaced"):
        await open_store(Settings(tmp_path))
    assert not (tmp_path / "store.sqlite").exists()


class NodeThere:
    """A node that refuses the token of another, or one that cannot be reached."""

    def __init__(self, error: TrunklineError) -> None:
        self.error = error

    async def revision(self) -> int:
        raise self.error


@pytest.mark.parametrize(("error", "starts"), [(Unauthorized("unknown"), False), (Unreachable("no answer"), True)])
async def test_a_new_node_takes_no_name_of_a_running_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, error: TrunklineError, starts: bool
) -> None:
    """The new node's token would replace the token of the running node."""
    primary = MemoryStore()
    url = "https://ns2.example.com:8443"
    await primary.write([edit_of(ClusterNode(name="ns2", url=url, joined=1.0))], by="ns2", why="", at=time.time())
    monkeypatch.setattr(opening, "connect", lambda settings, url: StorePrimary(primary))
    monkeypatch.setattr(opening, "RemoteNode", lambda url, token, authority: NodeThere(error))
    monkeypatch.setenv("TRUNKLINE_FOLLOW_TOKEN", "secret")
    settings = Settings(tmp_path, place="ns2", follow="https://ns1.example.com:8443")
    if starts:
        await (await open_store(settings)).close()
    else:
        with pytest.raises(StoreUnreadable, match=f"another node named ns2 runs at {url}"):
            await open_store(settings)
    assert bool((await primary.read("token")).documents) is starts
