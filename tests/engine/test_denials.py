"""How long denials of switched-off names last, and what challenges for certificates leave of wildcards."""

import dns.message
import dns.rcode
import pytest

from tests.support import given
from trunkline.engine import Engine
from trunkline.snapshot.advance import advance
from trunkline.snapshot.format import whole
from trunkline.snapshot.snapshot import difference
from trunkline.snapshot.sources import Sources
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

SERVER = [given.address("web"), given.pool("Web", ["web"]), given.pool("Off", ["web"], enabled=False)]
RECORDS = [given.records("own", "A", "192.0.2.9"), given.records("text", "TXT", "x")]


class Served:
    """An engine that gets each change of documents as a difference."""

    def __init__(self, *documents):
        self.state = advance(EngineState.empty(given.carriers()), Inputs(config=given.config(SERVER, documents))).state
        self.engine = Engine()
        self.engine.publish(whole(self.state.compiled.snapshot), whole=True)

    def change(self, put=(), deleted=()):
        before = self.state
        config = before.config.changed(put, deleted, before.config.revision + 1)
        self.state = advance(before, Inputs(config=config)).state
        self.engine.publish(difference(before.compiled.snapshot, self.state.compiled.snapshot))

    def ask(self, label, type_="A"):
        query = dns.message.make_query(f"{label}.example.com".removeprefix("@."), type_)
        response = dns.message.from_wire(self.engine.answer(query.to_wire(), "192.0.2.53", tcp=True))
        if response.answer:
            return response.answer[0][0].to_text()
        return f"{dns.rcode.to_text(response.rcode())} {response.authority[0].ttl}"


def domain(label, pool="Web", **fields):
    return given.domain(f"{label}.example.com", [pool], **{"ttl": 15, "enabled": False, **fields})


@pytest.mark.parametrize(
    ("switched_off", "query", "expected"),
    [
        (domain("www"), "www A", "NXDOMAIN 15"),
        (domain("www"), "www HTTPS", "NXDOMAIN 15"),
        (domain("www", ttl=3600), "www A", "NXDOMAIN 300"),
        (domain("www", "Off", enabled=True), "www A", "NOERROR 15"),
        (domain("text"), "text A", "NOERROR 15"),
        (domain("www.shop"), "shop A", "NXDOMAIN 15"),
        (domain("*"), "any.thing A", "NXDOMAIN 15"),
        (domain("*.shop"), "any.shop A", "NXDOMAIN 15"),
        (domain("*", "Off", enabled=True), "any A", "NOERROR 15"),
        (domain("own"), "own A", "192.0.2.9"),
        # These were never steered.
        (domain("www"), "other A", "NXDOMAIN 300"),
        (domain("www"), "below.www A", "NXDOMAIN 300"),
        (domain("www"), "@ A", "NOERROR 300"),
        (domain("*"), "text A", "NOERROR 300"),
        (domain("*"), "below.text A", "NXDOMAIN 300"),
    ],
)
def test_a_denial_lasts_no_longer_than_the_ttl_of_the_name_that_is_off(switched_off, query, expected):
    assert Served(given.zone("example.com", *RECORDS), switched_off).ask(*query.split()) == expected


def test_the_limit_follows_the_changes_of_the_name():
    served = Served(given.zone(), domain("www", enabled=True))
    served.change([domain("www")])
    assert served.ask("www") == "NXDOMAIN 15"
    served.change([domain("www", ttl=30)])
    assert served.ask("www") == "NXDOMAIN 30"
    served.change([domain("www", enabled=True)])
    assert served.ask("www", "MX") == "NOERROR 300"
    served.change([domain("www")])
    served.change(deleted=[("access_domain", "www.example.com/A")])
    assert served.ask("www") == "NXDOMAIN 300"


def challenge(label):
    return given.records(f"_acme-challenge.{label}", "TXT", "token")


WILDCARD = domain("*", enabled=True)


@pytest.mark.parametrize(
    ("static", "dynamic", "others", "expected"),
    [
        ([], [challenge("shop")], [WILDCARD], "192.0.2.1"),
        ([], [challenge("www.shop")], [WILDCARD], "192.0.2.1"),
        ([], [given.records("_account._acme-challenge.shop", "TXT", "token")], [WILDCARD], "192.0.2.1"),
        ([given.records("*", "A", "192.0.2.9")], [challenge("shop")], [], "192.0.2.9"),
        # The name exists for another reason, or has no wildcard.
        ([challenge("shop")], [], [WILDCARD], "NOERROR 300"),
        ([given.records("mail.shop", "TXT", "x")], [challenge("shop")], [WILDCARD], "NOERROR 300"),
        ([], [challenge("shop"), given.records("mail.shop", "TXT", "x")], [WILDCARD], "NOERROR 300"),
        ([], [challenge("shop")], [WILDCARD, domain("api.shop", enabled=True)], "NOERROR 300"),
        ([], [challenge("shop")], [], "NOERROR 300"),
    ],
)
def test_a_dynamic_challenge_leaves_the_name_above_it_to_the_wildcard(static, dynamic, others, expected):
    without = given.zone("example.com", *static)
    served = Served(without, *others)
    before = served.ask("shop"), served.ask("other.shop")
    served.change([given.zone("example.com", *static, dynamic_records=dynamic)])
    assert served.ask("shop") == expected
    has_address = expected.startswith("192")
    assert Sources(served.state.compiled).of("shop.example.com/A").answers is has_address
    assert served.ask("other.shop") == (expected if has_address else "NXDOMAIN 300")
    served.change([without])
    assert (served.ask("shop"), served.ask("other.shop")) == before
