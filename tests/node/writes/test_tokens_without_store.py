"""Sign-ins and revocations take effect while the store fails, and no revoked token returns."""

import asyncio
import threading
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import request
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control.sign_in import user_tokens
from trunkline.control.tokens import create_token, hash_of, revoke_token
from trunkline.control.writes import submit
from trunkline.documents.config import Config
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.documents.sign_in import Rights
from trunkline.documents.token import Token, User
from trunkline.errors import NotReady, StoreUnreadable
from trunkline.node.node import Node
from trunkline.node.storage import store_session, unwritten_file
from trunkline.node.storage.sent_changes import as_sent, read_changes
from trunkline.node.storage.unwritten_changes import StoredVersion, UnwrittenChange, UnwrittenChanges
from trunkline.node.storage.unwritten_file import UNWRITTEN, UnwrittenFile, read_unwritten, save_unwritten
from trunkline.replication.unwritten_messages import changes_to_send, take_changes
from trunkline.runtime import supervise

pytestmark = pytest.mark.anyio

ALICE = User(issuer="https://id.example.com", subject="u1", name="alice#4c2e8f0c")
FAR_FUTURE = 1e10
HASH = hash_of("secret")
TOKEN = Token(name=ALICE.token_name(HASH), hash=HASH, created=1, expires=FAR_FUTURE, user=ALICE)
KEY = Token.kind, TOKEN.name
EMPTY = Config.of([], revision=5)
WITH_TOKEN = Config.of([TOKEN], revision=6)


def made(document: Token | None, config: Config, at: float = 1) -> UnwrittenChange:
    changes = UnwrittenChanges()
    changes.add({KEY: document}, config, by="ann", why="", at=at)
    return changes.by_key[KEY]


def test_a_revocation_wins_over_the_sign_in_of_a_node_whose_clock_is_ahead() -> None:
    for arrivals in permutations([made(TOKEN, EMPTY, at=1000), made(None, WITH_TOKEN, at=1)]):
        changes = UnwrittenChanges()
        changes.merge(read_changes(map(as_sent, arrivals)), EMPTY)
        assert [change.is_revocation for change in changes.shared] == [True]


@pytest.mark.parametrize(
    ("stored", "stays"),
    [
        pytest.param(TOKEN, True, id="the token arrives late"),
        pytest.param(TOKEN.model_copy(update={"place": "renamed"}), True, id="another field changes"),
        pytest.param(TOKEN.model_copy(update={"hash": hash_of("new")}), False, id="the name has a new secret"),
    ],
)
def test_a_revocation_lasts_while_the_store_has_its_secret(stored: Token, stays: bool) -> None:
    changes = UnwrittenChanges()
    changes.merge([made(None, WITH_TOKEN)], EMPTY)
    changes.note_stored(KEY, StoredVersion(stored, 7, "bob"))
    assert bool(changes.revocations) == stays


def test_a_sign_in_replaces_no_stored_token() -> None:
    viewer = TOKEN.model_copy(update={"role": Role.VIEWER})
    assert not UnwrittenChanges().merge([made(TOKEN, Config.of([], revision=99))], Config.of([viewer], revision=6))


@pytest.mark.parametrize(
    "fields",
    [{"user": None}, {"expires": None}, {"role": Role.REPLICA}, {"role": Role.AGENT}, {"name": "joined-ns2"}],
    ids=str,
)
def test_another_node_passes_on_only_the_tokens_of_users(fields: dict[str, Any]) -> None:
    sign_in = made(TOKEN, EMPTY)
    assert read_changes([as_sent(sign_in)]) == [sign_in]
    token = TOKEN.model_copy(update=fields)
    assert read_changes([as_sent(replace(sign_in, key=(Token.kind, token.name), document=token))]) == []


@asynccontextmanager
async def running(harness: NodeHarness) -> AsyncIterator[Node]:
    sign_in = {
        "issuer": ALICE.issuer,
        "client_id": "trunkline",
        "console_urls": ["https://gtm.example.com"],
        "groups": [{"group": "dns", "role": "admin"}],
    }
    if not await harness.store.revision():
        await harness.put(Settings.model_validate({"sign_in": sign_in}))
    async with harness.running():
        await harness.first_checks()
        yield harness.node


@pytest.fixture(autouse=True)
def quick_retries(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(store_session, "RETRY_DELAY", 0.01)
    monkeypatch.setattr(supervise, "WRITE_RETRY_DELAY", 0.01)


@pytest.fixture(autouse=True)
def time_for_a_slow_disk(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(unwritten_file, "SAVE_TIMEOUT", TIMEOUT)


async def test_a_revocation_waits_for_a_save_that_another_task_has_begun(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    disk_responds = threading.Event()

    def save_late(path: Path, revocations: list[UnwrittenChange]) -> None:
        disk_responds.wait(TIMEOUT)
        save_unwritten(path, revocations)

    monkeypatch.setattr(unwritten_file, "save_unwritten", save_late)
    file = UnwrittenFile(tmp_path / UNWRITTEN)
    revocations = [made(None, WITH_TOKEN)]
    tasks = [asyncio.create_task(file.keep(revocations)) for _ in range(2)]
    await asyncio.sleep(0)  # both begin
    has_returned_early = any(task.done() for task in tasks)
    disk_responds.set()
    await asyncio.gather(*tasks)
    assert not has_returned_early
    assert read_unwritten(tmp_path / UNWRITTEN) == revocations


async def sign_in(node: Node, secret: str = "secret") -> Token:
    return await user_tokens.issue_token(node, ALICE, Rights(Role.ADMIN), hash_of(secret), FAR_FUTURE)


async def test_a_revocation_outlasts_a_restart_and_is_written_with_its_author(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    async with running(harness) as node:
        await request(node, create_token("leaked", "secret", role=Role.ADMIN))
        harness.store.full = True
        await request(node, revoke_token("leaked"))
        assert not node.stored.tokens
        with pytest.raises(StoreUnreadable):
            await request(node, create_token("program", "other secret", role=Role.ADMIN))
    async with running(harness.restarted()) as node:
        assert not node.stored.tokens
        harness.store.full = False
        await wait_until(lambda: not (tmp_path / UNWRITTEN).exists())
    (write,) = await harness.store.history(kind=Token.kind, limit=1)
    assert (write.by, write.changes[0].after) == (given.ANN.name, None)


async def test_a_node_that_was_away_does_not_bring_a_revoked_sign_in_back(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    async with running(harness) as node:
        harness.store.full = True
        await sign_in(node)
        from_absent_node = await changes_to_send(node)
        await request(node, revoke_token(ALICE.name))
        harness.store.full = False
        await wait_until(lambda: not node.storage.documents.has_unwritten_changes)
    async with running(harness.restarted()) as node:
        await take_changes(node, from_absent_node)
        await wait_until(lambda: not node.storage.documents.has_unwritten_changes)
        assert not node.stored.tokens
    writes = await harness.store.history(kind=Token.kind)
    assert [write.changes[0].after["expires"] for write in writes if write.changes[0].after] == [0]


async def test_a_sign_in_does_not_wait_for_a_store_that_hangs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(submit, "ORDERED_TIMEOUT", 0.01)
    monkeypatch.setattr(user_tokens, "MAX_UNWRITTEN_PER_USER", 2)
    harness = NodeHarness(tmp_path)
    async with running(harness) as node:
        harness.store.hangs = True
        names = {(await sign_in(node, secret)).name for secret in ("first", "second")}
        assert node.stored.tokens.keys() == names
        with pytest.raises(NotReady, match="too often"):
            await sign_in(node, "third")
        harness.store.hangs = False
        await wait_until(lambda: not node.storage.documents.has_unwritten_changes)
    assert {stored.key for stored in (await harness.store.read(Token.kind)).documents} == names
