"""A store fixture for each kind of store."""

from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.etcd_process import running_etcd
from tests.support.memory_store import MemoryStore
from tests.support.store_primary import StorePrimary, join, join_etcd
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.store.contract import Store
from trunkline.store.sqlite.store import SqliteStore

OPEN: dict[str, Callable[[Path], Store]] = {
    "memory": lambda directory: MemoryStore(),
    "sqlite": lambda directory: SqliteStore.open(directory / "gtm.db"),
}


@pytest.fixture(params=OPEN)
def open_store(request: pytest.FixtureRequest) -> Callable[[Path], Store]:
    """Makes an empty store in an empty directory."""
    return OPEN[request.param]


@pytest.fixture(params=[*OPEN, "primary", "replica", pytest.param("etcd", marks=pytest.mark.slow)])
async def store(request: pytest.FixtureRequest, tmp_path: Path) -> AsyncIterator[Store]:
    async with AsyncExitStack() as stack:
        if request.param == "replica":
            primary = await stack.enter_async_context(closing(MemoryStore()))
            yield await stack.enter_async_context(
                closing(await join(tmp_path / "r", "ns2", "ns1", lambda url: StorePrimary(primary)))
            )
        elif request.param == "etcd":
            log = EtcdLog(EtcdClient([request.getfixturevalue("etcd")]), f"/{uuid4()}")
            yield await stack.enter_async_context(closing(await join_etcd(tmp_path / "e", log)))
        elif request.param == "primary":
            yield await stack.enter_async_context(closing(await join(tmp_path / "p", "ns1", "", str)))
        else:
            yield await stack.enter_async_context(closing(OPEN[request.param](tmp_path)))


@asynccontextmanager
async def closing[S: Store](store: S) -> AsyncIterator[S]:
    yield store
    await store.close()


@pytest.fixture(scope="session")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The URL of an etcd for the tests of this process."""
    with running_etcd(tmp_path_factory.mktemp("etcd")) as url:
        yield url
