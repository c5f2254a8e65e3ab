"""The secret of DNS cookies: rotated by an operator or by age, effective immediately, and never disclosed."""

import time
from pathlib import Path

import dns.edns
import dns.message
import dns.rcode
import pytest

from tests.support import given
from tests.support.changes import rollback, rotate_cookie_secret
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.internal_documents import cookie_status, create_internal_documents
from trunkline.control.logs import history
from trunkline.documents.node_documents import CookieSecret
from trunkline.documents.settings import Settings
from trunkline.errors import NotFound
from trunkline.node.loops.cookie_secret import COOKIE_LIFETIME, SECRET_LIFETIME
from trunkline.results.documents import RecordedChange

pytestmark = pytest.mark.anyio


def query_with_cookie(harness: NodeHarness, cookie: bytes) -> tuple[dns.rcode.Rcode, bytes]:
    """The response code for a cookie (RFC 7873 section 5.4), and the cookie that is returned."""
    message = dns.message.QueryMessage(id=1)
    message.use_edns(0, options=[dns.edns.GenericOption(dns.edns.OptionType.COOKIE, cookie)])
    raw = harness.engine.answer(message.to_wire(), "10.0.0.1")
    assert raw is not None
    response = dns.message.from_wire(raw)
    return response.rcode(), b"".join(option.to_wire() for option in response.options)


async def wait_until_stored(harness: NodeHarness) -> None:
    await create_internal_documents(harness.store, "s" * 32)
    await wait_until(lambda: harness.node.answering.cookie_secret is not None)


async def test_secret_is_created_at_the_first_start_and_kept(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        assert cookie_status(harness.node.stored).since is None
        await wait_until_stored(harness)
        before = harness.node.stored.cookie_secret
        await create_internal_documents(harness.store, "s" * 32)
        assert (harness.node.stored.cookie_secret, cookie_status(harness.node.stored).on) == (before, True)
        rcode, cookie = query_with_cookie(harness, b"CLIENT42")
        assert (rcode, len(cookie)) == (dns.rcode.NOERROR, 24)


async def test_cookies_of_the_previous_secret_are_accepted_once_after_rotation(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until_stored(harness)
        _, first = query_with_cookie(harness, b"CLIENT42")
        await rotate_cookie_secret(harness.node, why="a backup was lost")
        rcode, second = query_with_cookie(harness, first)
        assert (rcode, second != first) == (dns.rcode.NOERROR, True)
        await rotate_cookie_secret(harness.node, why="again")
        assert query_with_cookie(harness, first)[0] == dns.rcode.BADCOOKIE
        assert query_with_cookie(harness, second)[0] == dns.rcode.NOERROR


async def test_history_records_the_rotation_without_the_secret(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until_stored(harness)
        await rotate_cookie_secret(harness.node, why="a backup was lost")
        (last,) = await history(harness.node.storage.documents, reader=given.ANN, limit=1)
        change = RecordedChange("cookie_secret", "cookies", {}, {})
        assert (last.by, last.why, last.changes) == ("ann", "a backup was lost", (change,))


async def test_rollback_does_not_change_the_secret(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        revision = harness.node.stored.revision
        await wait_until_stored(harness)
        before = harness.node.stored.cookie_secret
        await harness.put(given.limits(addresses_per_pool=7))
        await rollback(harness.node, revision, by=given.ANN, why="a test")
        assert harness.node.stored.cookie_secret == before


async def test_rotation_without_a_secret_is_refused(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        with pytest.raises(NotFound, match="makes one at its start"):
            await rotate_cookie_secret(harness.node, why="")


@pytest.mark.timers
async def test_old_secret_is_rotated_automatically(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    old = CookieSecret(present="ab" * 16, made=time.time() - SECRET_LIFETIME)
    await harness.put(old)
    async with healthy(harness):
        await wait_until(
            lambda: (secret := harness.node.stored.cookie_secret) is not None and secret.former == old.present
        )


@pytest.mark.timers
async def test_previous_secret_is_deleted_when_its_cookies_have_expired(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    created_at = time.time() - COOKIE_LIFETIME
    rolled = CookieSecret(present="ab" * 16, former="cd" * 16, made=created_at)
    await harness.put(rolled)
    async with healthy(harness):
        await wait_until(lambda: harness.node.stored.cookie_secret == CookieSecret(present="ab" * 16, made=created_at))


async def test_previous_secret_is_kept_while_its_cookies_are_valid(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    rolled = CookieSecret(present="ab" * 16, former="cd" * 16, made=time.time() - 3600)
    await harness.put(rolled)
    async with healthy(harness):
        await harness.put(given.limits(addresses_per_pool=7))
        assert harness.node.stored.cookie_secret == rolled


async def test_settings_take_effect_without_a_restart(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until_stored(harness)
        await harness.put(Settings.model_validate({"dns": {"cookies": False}}))
        assert query_with_cookie(harness, b"CLIENT42") == (dns.rcode.FORMERR, b"")
