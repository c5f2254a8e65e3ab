"""The check of a zone's delegation, with a name server on loopback."""

import asyncio

import pytest

from tests.support.dns_clients import lookup_at
from tests.support.given import config, records, zone
from tests.support.loopback_server import name_server
from trunkline.control.delegation.check import check_delegation
from trunkline.results.diagnostics import Delegation

ANSWERS = {"NS": "ns1.example.com.", "SOA": "ns1.example.com. hostmaster.example.com. 7 1 2 3 4"}
DS = {"DS": "60485 13 2 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a"}


async def checked(answers: dict[str, str]) -> Delegation:
    stored = config(zone("example.com", records("ns1", "A", "127.0.0.1")))
    async with name_server(answers) as port:
        return await check_delegation(stored, stored.zones["example.com"], lookup_at(port))


@pytest.mark.parametrize(
    ("more", "code", "text"),
    [({}, "delegation_complete", "delegates to ns1"), (DS, "parent_with_ds", "has a DS record")],
)
def test_a_ds_record_in_the_parent_zone_is_reported(more: dict[str, str], code: str, text: str) -> None:
    result = asyncio.run(checked(ANSWERS | more))
    assert (result.in_order, text in result.because) == (not more, True), result
    assert (result.reason.code, str(result.reason)) == (code, result.because)
