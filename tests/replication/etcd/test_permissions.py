"""etcd with a login: a user that may only use its prefix, and client certificates."""

import asyncio
from collections.abc import AsyncIterator, Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import httpx
import pytest
import trustme

from tests.replication.replicated_stores import write
from tests.support.etcd_process import Operator, running_etcd
from tests.support.ports import free_port
from tests.support.store_primary import join_etcd
from trunkline.errors import Unreachable
from trunkline.node.problems import Problems
from trunkline.replication.etcd import checkpoints as etcd_checkpoints
from trunkline.replication.etcd import source as etcd_source
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.compaction import MAX_AUTOMATIC_INTERVAL, Compaction
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.etcd.transaction import Range
from trunkline.replication.mesh import report_compaction

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ROOT_ONLY = ("/v3/kv/compaction", "/v3/maintenance/status")


class Etcd:
    """An etcd, and the client of a user that may only use /trunkline/. Versions that still let every user compact get
    the refusals of etcd 3.6.11, so that the tests are the same with each."""

    def __init__(self, url: str) -> None:
        self.operator = Operator(url)
        self.operator.require_users("/trunkline/", "/trunkline0")
        self.client = EtcdClient([url], "trunkline", "secret")
        self._is_root = False
        version = httpx.get(f"{url}/version").json()["etcdserver"]
        if tuple(map(int, version.split("."))) < (3, 4, 42):
            self._post = self.client._http.post
            self.client._http.post = self._post_with_refusals  # type: ignore[method-assign]

    async def _post_with_refusals(self, url: Any, **options: Any) -> httpx.Response:
        if url.endswith(ROOT_ONLY) and not self._is_root:
            return httpx.Response(403, json={"code": 7, "message": "etcdserver: permission denied"})
        return await self._post(url, **options)

    def grant_root(self) -> None:
        self.operator.post("/v3/auth/user/grant", user="trunkline", role="root")
        self._is_root = True

    async def put(self) -> int:
        """Makes history, and returns the etcd revision."""
        await self.client.put("/trunkline/key", b"")
        return (await self.client.read(Range("/trunkline/key")))[1]

    async def compact_by_itself(self) -> None:
        self.operator.post("/v3/kv/compaction", revision=await self.put())


@pytest.fixture
async def etcd(tmp_path: Path) -> AsyncIterator[Etcd]:
    with running_etcd(tmp_path / "etcd", bcrypt_cost="4") as url:
        limited = Etcd(url)
        yield limited
        await limited.client.close()


async def reported_problems(store: Any) -> list[str]:
    problems = Problems()
    reporting = asyncio.create_task(report_compaction(lambda: store.source, problems))
    await asyncio.sleep(0)  # it looks at once
    reporting.cancel()
    return [problem.message for problem in problems.present]


async def test_refused_compaction_is_a_node_problem_until_the_user_may_compact(
    etcd: Etcd, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(etcd_source, "CHECKPOINT_AFTER", 3)
    monkeypatch.setattr(etcd_checkpoints, "RETAINED_WRITES", 1)
    store: Any = await join_etcd(tmp_path / "store", EtcdLog(etcd.client, "/trunkline"))
    await write(store, 1, 2, 3)
    await store.source.limit_log()
    (writes,), _ = await etcd.client.read(Range("/trunkline/writes/", "/trunkline/writes0"))
    assert len(writes) == 2, "old writes are deleted although the size of the database may be unknown"
    (problem,) = await reported_problems(store)
    assert "permission denied" in problem
    assert "--auto-compaction-retention" in problem
    await store.check()

    async def is_large() -> bool:
        return True

    with monkeypatch.context() as patch:
        patch.setattr(store.source.shared.checkpoints, "is_database_large", is_large)
        await write(store, 4)
        await store.source.limit_log()
    assert (await store.source.shared.checkpoints.last()).revision == 3, "another checkpoint would only take more space"

    etcd.grant_root()
    await store.source.limit_log()
    assert await reported_problems(store) == []
    assert not await etcd.client.has_revision("/trunkline/head", 1)
    await store.close()


async def test_refused_compaction_is_no_problem_while_etcd_compacts_by_itself(etcd: Etcd) -> None:
    clock = SimpleNamespace(now=0.0)
    compaction = Compaction(etcd.client, "/trunkline/key", lambda: clock.now)
    await compaction.compact(await etcd.put(), earlier=1)
    assert compaction.problem

    await etcd.compact_by_itself()
    await compaction.repeat()
    assert not compaction.problem
    earlier = await etcd.put()
    await compaction.compact(await etcd.put(), earlier)
    assert not compaction.problem

    clock.now += MAX_AUTOMATIC_INTERVAL
    await compaction.repeat()
    assert compaction.problem


@pytest.fixture(scope="module")
def authority() -> trustme.CA:
    return trustme.CA()


@pytest.fixture(scope="module")
def secure_etcd(authority: trustme.CA, tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The URL of an etcd that requires a client certificate and a login."""
    folder = tmp_path_factory.mktemp("secure")
    certificate = folder / "etcd.pem"
    authority.cert_pem.write_to_path(folder / "authority.pem")
    authority.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(certificate)
    port = free_port()
    url = f"https://127.0.0.1:{free_port()}"
    options = {
        "listen_client_urls": f"http://127.0.0.1:{port},{url}",
        "client_cert_auth": "true",
        "trusted_ca_file": str(folder / "authority.pem"),
        "cert_file": str(certificate),
        "key_file": str(certificate),
        "bcrypt_cost": "4",
    }
    with running_etcd(folder / "etcd", port, **options) as plain_url:
        Operator(plain_url).require_users()
        yield url


@pytest.mark.parametrize("common_name", [None, "ns1"])
async def test_client_certificate_with_a_login_must_have_no_common_name(
    secure_etcd: str, authority: trustme.CA, common_name: str | None, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    certificate = authority.issue_cert("ns1.example.com", common_name=common_name)
    certificate.private_key_and_cert_chain_pem.write_to_path(tmp_path / "node.pem")
    authority.cert_pem.write_to_path(tmp_path / "authority.pem")
    monkeypatch.setenv("TRUNKLINE_CLIENT_CERT", str(tmp_path / "node.pem"))
    monkeypatch.setenv("TRUNKLINE_CA_CERT", str(tmp_path / "authority.pem"))
    client = EtcdClient([secure_etcd], "trunkline", "secret")
    if common_name:
        with pytest.raises(Unreachable, match=r"CommonName of client.*TRUNKLINE_CLIENT_CERT must have no common name"):
            await client.put("/key", b"value")
    else:
        await client.put("/key", b"value")
        assert (await client.get("/key")).value == b"value"
    await client.close()
