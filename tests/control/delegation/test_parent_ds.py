"""What the DS records at a zone's parent mean to resolvers that validate."""

import asyncio
import time
from collections.abc import Sequence
from typing import Any

import pytest

from tests.support.dns_clients import lookup_at
from tests.support.given import config, zone
from tests.support.loopback_server import name_server
from trunkline.control.delegation.parent_zone import check_parent_ds
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.public_key import ds_text
from trunkline.results.diagnostics import ParentDs


def key(number: int, **fields: float) -> dict[str, Any]:
    return {"private": "01" * 32, "public": f"{number:02x}" * 64, "made": 0, **fields}


def signed_with(*keys: dict[str, Any]) -> ZoneKeys:
    return ZoneKeys.model_validate({"name": "example.com", "since": 0, "keys": keys})


KEYS = signed_with(key(2))
TWO = signed_with(key(2), key(3))
OWN = ds_text(KEYS.newest.ds(b"\7example\3com\0") or b"")
OWN_SHA384 = ds_text(KEYS.newest.ds(b"\7example\3com\0", 4) or b"")
NEW = ds_text(TWO.newest.ds(b"\7example\3com\0") or b"")
OTHER = f"{KEYS.newest.tag} 13 2 {'0A' * 32}"


async def checked(ds: str | Sequence[str] | None, *, signed: bool, keys: ZoneKeys = KEYS) -> ParentDs:
    stored = config(zone("example.com", dnssec=signed), keys)
    async with name_server({"DS": ds} if ds else {}) as port:
        return await check_parent_ds(stored, stored.zones["example.com"], lookup_at(port))


@pytest.mark.parametrize(
    ("ds", "signed", "accepted", "code"),
    [
        (None, False, True, "parent_without_ds"),
        (OWN, False, False, "parent_with_ds"),
        (None, True, True, "parent_lacks_ds"),
        (OWN, True, True, "parent_has_ds"),
        (OWN_SHA384, True, True, "parent_has_ds"),
        (OTHER, True, False, "parent_with_other_ds"),
    ],
)
def test_resolvers_accept_a_zone_if_a_ds_record_fits_its_keys(
    ds: str | None, signed: bool, accepted: bool, code: str
) -> None:
    result = asyncio.run(checked(ds, signed=signed))
    assert (result.in_order, result.reason.code, result.ttl) == (accepted, code, 60 if ds else None)
    assert [one.upper() for one in result.ds] == ([ds] if ds else [])


@pytest.mark.parametrize(
    ("ds", "keys", "step"),
    [
        (None, KEYS, "the registrar can add the DS record"),
        (OWN, KEYS, "nothing"),
        (OWN, signed_with(key(2, made=time.time())), "nothing"),
        (OWN, TWO, "have the registrar replace the DS record"),
        ([OWN, NEW], TWO, "have the registrar delete the DS record"),
        (NEW, TWO, "run `trunkline zone dnssec retire example.com`"),
        (NEW, signed_with(key(2, ends=4e9), key(3)), "key "),
        (None, TWO, "the registrar can add the DS record"),
    ],
)
def test_the_next_step_is_what_the_parent_has_not_done(
    ds: str | Sequence[str] | None, keys: ZoneKeys, step: str
) -> None:
    found = asyncio.run(checked(ds, signed=True, keys=keys)).next
    assert found
    assert found.startswith(step)


@pytest.mark.usefixtures("short_dns_timeout")
def test_a_silent_parent_is_reported() -> None:
    stored = config(zone("example.com"))
    result = asyncio.run(check_parent_ds(stored, stored.zones["example.com"], lookup_at(1)))
    assert (result.in_order, result.reason.code, result.next) == (False, "parent_silent", None)


def test_a_resolver_that_does_not_know_the_root_zone_is_reported() -> None:
    """Such as one in a router that answers only for names of its own."""

    async def look() -> ParentDs:
        stored = config(zone("example.com"))
        async with name_server({}) as port:
            return await check_parent_ds(stored, stored.zones["example.com"], lookup_at(port, parent=None))

    because = asyncio.run(look()).because
    assert "the resolver does not work" in because
    assert "--resolver" in because
    assert "--parent" in because
