"""Changes of zones as operators and their tools make them, drawn from a seed."""

import re
from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import Any

import dns.message
import dns.query
import dns.rcode
import dns.tsig
import dns.update

from tests.secondaries.documents import ADDRESSES, COPIED, KEYS, POOLS, TOOL, access_domains, zone
from tests.support.generated_zone_files import record, zone_file
from trunkline.client import Client
from trunkline.errors import TrunklineError
from trunkline.results.documents import ApplyResult

Fields = dict[str, Any]

MADE_BY_SIGNING = ("NSEC", "DNSKEY")
"""Types that an unsigned zone has no use for; some servers take them for a signed zone."""

SERIALS: Mapping[str, Callable[[Random, int], int]] = {
    "the next serial": lambda _, serial: serial + 1,
    "a lower serial": lambda chance, serial: chance.randrange(serial) if serial else 0,
    "a date as serial": lambda chance, _: int(f"2026{chance.randint(1, 12):02}{chance.randint(1, 28):02}01"),
    "a serial near the end": lambda chance, _: 2**32 - chance.randint(1, 5),
    "the serial 0": lambda *_: 0,
}
"""Of imported zone files, from the present one."""

TIMEOUT = 30.0


class Refused(Exception):
    """The node does not accept the change, or it makes no sense now."""


class Operator:
    """Makes changes at a node, each with a description for the report. `client` and `server` are its API and DNS.

    `more` are other kinds of changes, and how many of each belong to forty.
    """

    def __init__(
        self,
        chance: Random,
        client: Client,
        server: tuple[str, int],
        secondaries: Sequence[str],
        more: Mapping[Callable[[], str], int],
    ) -> None:
        self._chance = chance
        self._client = client
        self._server = server
        self._secondaries = secondaries
        self._revisions: list[int] = []
        self._deck: list[Callable[[], str]] = []
        self._kinds: Mapping[Callable[[], str], int] = {
            self.add_record: 6,
            self.change_record: 4,
            self.delete_record: 3,
            self.change_ttl: 2,
            self.change_address: 3,
            self.change_pool: 1,
            self.change_access_domain: 3,
            self.import_zone_file: 4,
            self.roll_back: 3,
            self.delete_or_create_zone: 3,
            self.update_dynamically: 3,
            self.switch_secondaries: 1,
            self.switch_key: 1,
            self.switch_updates: 1,
            self.switch_signing: 1,
            **more,
        }

    def change(self) -> str:
        """Makes one, and returns what it was when the node answers with it."""
        while True:
            if not self._deck:
                self._deck = [kind for kind, count in self._kinds.items() for _ in range(count)]
                self._chance.shuffle(self._deck)
            try:
                description = self._deck.pop()()
            except Refused, TrunklineError:
                continue
            self._revisions.append(self._client.documents().revision)
            self._client.nodes(self._revisions[-1], wait=TIMEOUT)
            return description

    def add_record(self) -> str:
        name, fields = self._zone()
        owner, type_, data = record(self._chance)
        if type_ in MADE_BY_SIGNING:
            raise Refused
        if same := next(
            (record for record in fields["records"] if (record["name"], record["type"]) == (owner, type_)), None
        ):
            same["data"] = [*same["data"], data]
        else:
            fields["records"].append({"name": owner, "type": type_, "data": [data]})
        self._put_records(name, fields)
        return f"add {owner} {type_} to {name}"

    def change_record(self) -> str:
        name, fields = self._zone()
        choice = self._chance.choice(fields["records"])
        _, type_, data = record(self._chance)
        if choice["type"] != type_:
            choice["type"] = "TXT"
            data = f"changed {self._chance.randrange(1000)}"
        choice["data"] = [data]
        self._put_records(name, fields)
        return f"change {choice['name']} {choice['type']} in {name}"

    def delete_record(self) -> str:
        name, fields = self._zone()
        record_set = fields["records"].pop(self._chance.randrange(len(fields["records"])))
        self._put_records(name, fields)
        return f"delete {record_set['name']} {record_set['type']} from {name}"

    def change_ttl(self) -> str:
        name, fields = self._zone()
        ttl = self._chance.choice((0, 1, 60, 3600, 86_400))
        if self._chance.random() < 0.5:
            self._client.patch("zone", name, {"ttl": ttl})
            return f"set the TTL of {name} to {ttl}"
        choice = self._chance.choice(fields["records"])
        choice["ttl"] = ttl
        self._put_records(name, fields)
        return f"set the TTL of {choice['name']} {choice['type']} in {name} to {ttl}"

    def change_address(self) -> str:
        name = self._chance.choice(ADDRESSES)
        host = self._chance.randrange(1, 255)
        fields = self._chance.choice(({"endpoint": f"203.0.113.{host}"}, {"enabled": False}, {"enabled": True}))
        self._client.patch("address", name, fields)
        return f"set {fields} in address {name}"

    def change_pool(self) -> str:
        name = self._chance.choice(POOLS)
        count = self._chance.randint(1, len(ADDRESSES))
        self._client.patch("pool", name, {"addresses": self._chance.sample(ADDRESSES, count)})
        return f"give pool {name} {count} addresses"

    def change_access_domain(self) -> str:
        client = self._client
        present = client.list("access_domain").body
        names = {problem["name"] for problem in present}
        missing = [domain for domain in access_domains() if domain["name"] not in names]
        if not present or (missing and self._chance.random() < 0.5):
            choice = self._chance.choice(missing)
            client.write(ApplyResult, "POST", "/v1/apply", json={"access_domains": [choice]})
            return f"create access domain {choice['name']}"
        choice = self._chance.choice(present)
        key = f"{choice['name']}/{choice['type']}"
        if self._chance.random() < 0.2:
            client.delete("access_domain", key)
            return f"delete access domain {key}"
        ttl = self._chance.choice((1, 60, 600))
        pool = self._chance.choice(POOLS)
        fields = self._chance.choice(({"ttl": ttl}, {"pools": [pool]}, {"enabled": not choice["enabled"]}))
        client.patch("access_domain", key, fields)
        return f"set {fields} in access domain {key}"

    def import_zone_file(self) -> str:
        name, _ = self._zone()
        client = self._client
        chance = self._chance
        served = dns.query.udp(dns.message.make_query(name, "SOA"), self._server[0], TIMEOUT, self._server[1])
        kind = chance.choice([*SERIALS])
        serial = SERIALS[kind](chance, served.answer[0][0].serial) % 2**32
        if name == "example.com" and chance.random() < 0.5:
            text = re.sub(
                r"^.*\b(NSEC|DNSKEY)\b.*\n", "", zone_file(chance.randrange(10_000), serial), flags=re.M | re.I
            )
        else:
            lines = [line for line in client.get_zone_file(name).splitlines() if " IN SOA " not in line]
            lines.insert(1, f"{name}. 300 IN SOA ns1.{name}. admin.{name}. {serial} 7200 900 1209600 300")
            lines.append(f"imported.{name}. 300 IN TXT {chance.randrange(1000)}")
            text = "\n".join([*lines, ""])
        client.put_zone_file(name, text)
        return f"import {name} with {kind}, {serial}"

    def roll_back(self) -> str:
        if not self._revisions:
            raise Refused
        back = self._chance.randint(1, min(8, len(self._revisions)))
        self._client.rollback(self._revisions[-back])
        return f"roll back {back} changes"

    def delete_or_create_zone(self) -> str:
        client = self._client
        missing = [name for name in COPIED if name not in {stored["name"] for stored in client.list("zone").body}]
        if missing:
            name = self._chance.choice(missing)
            documents = {"zones": [zone(name, self._secondaries)], "access_domains": access_domains(name)}
            client.write(ApplyResult, "POST", "/v1/apply", json=documents)
            return f"create {name}"
        name = self._chance.choice([*COPIED])
        for document in client.list("access_domain").body:
            if document["name"].endswith(name):
                client.delete("access_domain", f"{document['name']}/{document['type']}")
        client.delete("zone", name)
        return f"delete {name}"

    def update_dynamically(self) -> str:
        name, fields = self._zone()
        if not fields["updates"]:
            raise Refused
        owner, type_, data = record(self._chance)
        key = dns.tsig.Key(TOOL["name"], TOOL["secret"], TOOL["algorithm"])
        message = dns.update.UpdateMessage(name, keyring=key)
        if fields["dynamic_records"] and self._chance.random() < 0.4:
            choice = self._chance.choice(fields["dynamic_records"])
            owner = choice["name"]
            type_ = choice["type"]
            message.delete(owner, type_)
        else:
            message.add(owner, 60, type_, data)
        response = dns.query.tcp(message, self._server[0], TIMEOUT, self._server[1])
        if response.rcode() != dns.rcode.NOERROR:
            raise Refused
        return f"update {owner} {type_} in {name}"

    def switch_secondaries(self) -> str:
        name, fields = self._zone()
        if len(fields["secondaries"]) < len(self._secondaries):
            return self._copy(name)
        remaining = self._chance.sample(self._secondaries, self._chance.randrange(len(self._secondaries)))
        self._client.patch("zone", name, {"secondaries": remaining} | ({} if remaining else {"tsig": None}))
        return f"let {len(remaining)} servers copy {name}"

    def switch_key(self) -> str:
        name, fields = self._zone()
        key = self._chance.choice([key for key in KEYS if key != fields["tsig"]])
        self._client.patch("zone", name, {"tsig": key})
        return f"give {name} {'the key ' + key['name'] if key else 'no key'}"

    def switch_updates(self) -> str:
        name, fields = self._zone()
        self._client.patch("zone", name, {"updates": [] if fields["updates"] else [{"key": TOOL, "names": ["@"]}]})
        return f"{'refuse' if fields['updates'] else 'allow'} dynamic updates of {name}"

    def switch_signing(self) -> str:
        name, fields = self._zone()
        if fields["dnssec"]:
            return self._copy(name)
        self._client.patch("zone", name, {"dnssec": True, "secondaries": [], "tsig": None})
        return f"sign {name}"

    def _copy(self, name: str) -> str:
        fields = {"dnssec": False, "secondaries": self._secondaries, "tsig": COPIED[name].key}
        self._client.patch("zone", name, fields)
        return f"let all servers copy {name}"

    def _zone(self) -> tuple[str, Fields]:
        """The name and fields of one that exists."""
        fields = self._chance.choice(self._client.list("zone").body)
        return fields["name"], fields

    def _put_records(self, name: str, fields: Fields) -> None:
        self._client.patch("zone", name, {"records": fields["records"]})
