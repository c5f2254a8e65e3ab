"""Responses that a real etcd gives only under a heavy load, or never."""

import json

import pytest

from tests.support.local_servers import Webhook
from trunkline.replication.etcd import client as etcd_client
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize(
    ("message", "code"),
    [("etcdserver: too many requests", "etcd_unreachable"), ("etcdserver: mvcc: database space exceeded", "etcd_full")],
)
async def test_only_a_lack_of_space_is_a_full_database(message, code, monkeypatch):
    monkeypatch.setattr(etcd_client, "TIMEOUT", 0.3)
    async with Webhook(429, json.dumps({"code": 8, "message": message}).encode()).serving() as etcd:
        client = EtcdClient([f"http://127.0.0.1:{etcd.port}"])
        log = EtcdLog(client, "/trunkline")
        log._values.has_failed_commit = True
        assert (await log.refusal()).code == code
        await client.close()
