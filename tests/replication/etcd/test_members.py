"""Members of etcd that hang hold nobody up."""

import asyncio
import socket
from collections.abc import AsyncIterator, Iterator
from uuid import uuid4

import httpx
import pytest

from tests.support.etcd_process import running_etcd
from trunkline.replication.etcd import client as etcd_client
from trunkline.replication.etcd.client import EtcdClient, EtcdWatch
from trunkline.replication.etcd.transaction import Transaction

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url


@pytest.fixture
async def client(etcd: str, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[EtcdClient]:
    """Of two members; the first takes connections and never answers."""
    monkeypatch.setattr(etcd_client, "NEXT_MEMBER_AFTER", 0.01)
    monkeypatch.setattr(etcd_client, "POLL_INTERVAL", 0.01)
    monkeypatch.setattr(etcd_client, "TIMEOUT", 60.0)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        client = EtcdClient([f"http://127.0.0.1:{silent.getsockname()[1]}", etcd])
        yield client
        await client.close()


async def test_next_member_is_asked_while_one_is_silent(client: EtcdClient) -> None:
    key = f"/{uuid4()}"
    assert (await client.transact(Transaction({key: 0}, {key: b"value"}, key))).committed_at
    assert (await client.get(key)).value == b"value"


async def test_change_is_noticed_though_the_watched_member_is_silent(client: EtcdClient, etcd: str) -> None:
    key = f"/{uuid4()}"
    other = EtcdClient([etcd])
    async with asyncio.timeout(60):
        watch = EtcdWatch(client, key)
        waiting = asyncio.create_task(watch.wait(1, within=1000))
        await other.put(key, b"value")
        await waiting
        await watch.close()
    await other.close()


async def test_a_connection_that_is_closed_at_once_is_made_again(etcd: str, monkeypatch: pytest.MonkeyPatch) -> None:
    handle = httpx.AsyncHTTPTransport.handle_async_request
    failures = iter([AttributeError("getpeername")])

    async def fail_once(transport: httpx.AsyncHTTPTransport, request: httpx.Request) -> httpx.Response:
        if failure := next(failures, None):
            raise failure
        return await handle(transport, request)

    monkeypatch.setattr(httpx.AsyncHTTPTransport, "handle_async_request", fail_once)
    client = EtcdClient([etcd])
    await client.put("/a", b"value")
    assert (await client.get("/a")).value == b"value"
    await client.close()


@pytest.mark.parametrize(
    ("scheme", "path", "why"), [("http", "/version?", "not the address for clients of etcd"), ("https", "", "use TLS")]
)
async def test_wrong_address_or_scheme_of_etcd_is_explained(etcd: str, scheme: str, path: str, why: str) -> None:
    wrong = EtcdClient([etcd.replace("http", scheme) + path])
    assert why in (await wrong._request_from(0, "/v3/kv/range", {})).problem
    await wrong.close()
