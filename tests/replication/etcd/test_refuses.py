"""etcd answers, but refuses: because its tokens are outdated, it is full, or a user has lost a role."""

import asyncio
from base64 import b64encode
from collections.abc import AsyncIterator, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from tests.support.etcd_process import Operator, running_etcd
from tests.support.store_primary import join_etcd, present_problem
from tests.support.waiting import wait_until
from trunkline.errors import StoreNotWritable, Unauthorized
from trunkline.replication.etcd import source as etcd_source
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.store.contract import Edit, Store

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ACCOUNT: dict[str, Any] = {"by": "ann", "why": "a test", "at": 1.0}


@pytest.fixture(autouse=True)
def looks_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(etcd_source, "REFUSAL_CHECK_INTERVAL", 0.0)


@pytest.fixture
def jwt(tmp_path: Path) -> str:
    """The option for tokens that are valid for an hour."""
    key = rsa.generate_private_key(65537, 2048)
    pem = serialization.Encoding.PEM
    public = serialization.PublicFormat.SubjectPublicKeyInfo
    private = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    (tmp_path / "key").write_bytes(key.private_bytes(pem, *private))
    (tmp_path / "public").write_bytes(key.public_key().public_bytes(pem, public))
    return f"jwt,pub-key={tmp_path / 'public'},priv-key={tmp_path / 'key'},sign-method=RS256,ttl=1h"


@pytest.fixture(params=["jwt", "simple"])
def etcd(request: pytest.FixtureRequest, jwt: str, tmp_path: Path) -> Iterator[str]:
    auth_token = jwt if request.param == "jwt" else "simple"
    with running_etcd(tmp_path / "etcd", auth_token=auth_token, bcrypt_cost="4") as url:
        yield url


@pytest.fixture
async def stores(etcd: str, tmp_path: Path) -> AsyncIterator[list[Store]]:
    """Of two nodes that log in."""
    operator = Operator(etcd)
    operator.require_users()
    found = []
    for name in ("a", "b"):
        log = EtcdLog(EtcdClient([etcd], "trunkline", "secret"), "/trunkline")
        found.append(await join_etcd(tmp_path / name, log))
    yield [*found]
    for one in found:
        await one.close()


async def follows(store: Store, revision: int) -> None:
    async with asyncio.timeout(60):
        async for written in store.watch(revision - 1):
            assert written.revision == revision
            return


async def test_nodes_log_in_again_after_a_change_of_users(etcd: str, stores: list[Store]) -> None:
    writing, following = stores
    operator = Operator(etcd)
    for number in range(3):
        operator.log_in()
        operator.post("/v3/auth/user/add", name=f"new{number}", password="secret")
        revision = await writing.write([Edit("pool", "a", {"n": number})], **ACCOUNT)
        await follows(following, revision)


async def test_lost_permission_is_reported_until_it_is_back(etcd: str, stores: list[Store]) -> None:
    writing, _ = stores
    operator = Operator(etcd)
    operator.log_in()
    everything = {"key": b64encode(b"/").decode(), "range_end": b64encode(b"0").decode()}
    operator.post("/v3/auth/role/grant", name="trunkline", perm={"permType": "READ", **everything})
    with pytest.raises(StoreNotWritable, match="permission denied"):
        await writing.write([Edit("pool", "a", {"n": 1})], **ACCOUNT)
    await is_reported(writing, "permission denied")
    operator.log_in()
    operator.post("/v3/auth/role/grant", name="trunkline", perm={"permType": "READWRITE", **everything})
    await works(writing)
    assert await writing.write([Edit("pool", "a", {"n": 1})], **ACCOUNT)


async def test_wrong_password_is_named(etcd: str) -> None:
    Operator(etcd).require_users()
    client = EtcdClient([etcd], "trunkline", "wrong")
    with pytest.raises(Unauthorized, match="refuses the user trunkline"):
        await client.get("/a")
    await client.close()


async def test_user_is_not_needed_while_etcd_has_no_authentication(etcd: str) -> None:
    client = EtcdClient([etcd], "trunkline", "secret")
    await client.put("/a", b"1")
    Operator(etcd).require_users()
    assert (await client.get("/a")).value == b"1"
    await client.close()


async def is_reported(store: Store, text: str) -> None:
    """Returns when the store reports that it does not accept writes, for this reason."""
    await wait_until(lambda: present_problem(store), lambda problem: text in problem)


async def works(store: Store) -> None:
    """Returns when the store reports no problem."""
    await wait_until(lambda: present_problem(store), lambda problem: not problem)


async def test_full_etcd_is_a_problem_until_it_has_space_again(tmp_path: Path) -> None:
    with running_etcd(tmp_path / "etcd", quota_backend_bytes="4000000") as url:
        store = await join_etcd(tmp_path / "a", EtcdLog(EtcdClient([url]), "/trunkline"))
        await store.check()
        operator = Operator(url)
        big = b64encode(b"x" * 1_000_000).decode()
        with suppress(AssertionError):
            while True:
                operator.post("/v3/kv/put", key=b64encode(b"/other").decode(), value=big)
        for number in range(3):  # refused writes must not hide what to do
            with pytest.raises(StoreNotWritable):
                await store.write([Edit("pool", "a", {"n": number})], **ACCOUNT)
            with pytest.raises(StoreNotWritable, match="`etcdctl alarm disarm`"):
                await store.check()

        revision = operator.post("/v3/maintenance/status")["header"]["revision"]
        operator.post("/v3/kv/compaction", revision=revision, physical=True)
        operator.post("/v3/maintenance/defragment")
        for alarm in operator.post("/v3/maintenance/alarm", action="GET")["alarms"]:
            operator.post("/v3/maintenance/alarm", action="DEACTIVATE", **alarm)
        await works(store)
        assert await store.write([Edit("pool", "a", {"n": 1})], **ACCOUNT) == 1
        await store.close()
