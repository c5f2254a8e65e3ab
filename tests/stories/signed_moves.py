"""Moves signed zones between BIND and a node while resolvers validate, and writes what they have answered.

Resolvers follow delegations at port 53 only, so this runs as a program in a network namespace. Its argument is a
folder, in which it writes `report.json`. All zones move at the same time, because each spends most of it waiting.
"""

import json
import sys
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any

import dns.flags
import dns.message
import dns.query
import dns.rcode

from tests.stories.signing_bind import Bind, SignedZone, output_of, running_bind, running_bind_resolver
from tests.support.processes import Node, addresses_of, running_node
from tests.support.unbound_process import running_unbound
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.zones.zone import Zone

NODE = "127.0.0.1"
PARENT = "127.0.0.2"
PROVIDER = "127.0.0.3"
RESOLVERS = {"Unbound": "127.0.0.4", "BIND": "127.0.0.5", "strict Unbound": "127.0.0.6"}

NODE_NS = "ns.nodes.example"
PROVIDER_NS = "ns.provider.example"
SOURCES = {"192.0.2.1": "node", "192.0.2.2": "provider"}
"""Each side answers with its own address, so that the report shows whose answers were validated."""

TTL = 2
KEY_TTL = 4
"""Longer than the other TTLs, so that resolvers get answers of one side while they have the keys of the other."""

QUERY_INTERVAL = 0.2

Steps = Iterator[float]
"""A move in progress. After each action it yields the time at which it wants to continue."""


@dataclass
class World:
    """The node, the other provider, and the parent zone with its registrar."""

    folder: Path
    node: Node
    provider: Bind
    parent: Bind
    parent_zone: SignedZone

    def register(self, add: Sequence[str] = (), delete: Sequence[str] = ()) -> None:
        """Changes records of the parent zone. Those to delete must exist."""
        for record in delete:
            self.parent_zone.records.remove(record)
        self.parent_zone.records += add
        self.parent.publish(self.parent_zone)


class MovingZone:
    """A zone at both providers, and an operator who does only what `trunkline zone dnssec` says."""

    def __init__(
        self, world: World, name: str, direction: str, *, algorithm: str = "ECDSAP256SHA256", key_ttl: int = KEY_TTL
    ) -> None:
        self.name = name
        self.steps: list[str] = []
        self.is_accepted = True
        """Whether every check has ended with exit code 0."""
        self._world = world
        self._direction = direction
        self._nameserver = PROVIDER_NS if direction == "in" else NODE_NS
        records = [f"@ {TTL} NS {PROVIDER_NS}.", f"*.hosts {TTL} A 192.0.2.2", f"www {TTL} A 192.0.2.2"]
        self.at_provider = SignedZone(world.folder / "provider", name, key_ttl, algorithm, records)
        world.provider.publish(self.at_provider)
        self._keys: list[str] = []
        self._apply(is_moving=direction == "in")
        with world.node.client() as client:
            status = eventually(lambda: client.dnssec(name), lambda status: status.signed)
        self.own_ds = f"{name}. IN DS {status.keys[0].ds}"

    def delegate(self, ds: str) -> None:
        """The delegation before the move."""
        self._world.register([self._ns_record(self._nameserver), ds])

    def follow(self) -> Steps:
        """Takes the steps, and then lets all caches expire."""
        self._apply()
        while not self.steps or not self.steps[-1].startswith("move_finish"):
            check = self.check()
            yield check["move"]["wait_until"] or self._take(check["next_reason"], check["move"]["records"])
        yield time.time() + KEY_TTL + 1

    def skip_exchange(self) -> Steps:
        """Has the parent add the DS record, waits for its TTL, and changes the NS records."""
        self._world.register([self.own_ds])
        yield time.time() + 2 * TTL
        self._change_nameserver(NODE_NS)
        yield time.time() + 2 * TTL
        self.check()

    def check(self) -> Any:
        done = self._world.node.run("zone", "dnssec", self.name, "--resolver", RESOLVERS["Unbound"], "--json")
        assert done.stdout, done.stderr
        check = json.loads(done.stdout)["parent"]
        assert check["next_reason"], check
        self.is_accepted &= done.returncode == 0
        self.steps.append(check["next_reason"]["code"])
        return check

    def _take(self, step: Any, records: list[str]) -> float:
        world = self._world
        match step["code"]:
            case "move_add_keys":
                self._keys = records
                self._apply()
            case "move_give_key":
                self.at_provider.records += records
                world.provider.publish(self.at_provider)
            case "move_add_ds":
                world.register(add=records)
            case "move_change_ns":
                self._change_nameserver(*step["names"])
            case "move_delete_ds":
                world.register(delete=records)
            case "move_finish_in":
                self._apply(is_moving=False)
                world.provider.delete(self.at_provider)
            case "move_finish_out":
                self.at_provider.records = [record for record in self.at_provider.records if "DNSKEY" not in record]
                world.provider.publish(self.at_provider)
                with world.node.client() as client:
                    client.delete("zone", self.name)
            case _:
                raise AssertionError(f"{self.name}: unexpected step {step}")
        return time.time()

    def _change_nameserver(self, nameserver: str) -> None:
        self._world.register([self._ns_record(nameserver)], [self._ns_record(self._nameserver)])
        self._nameserver = nameserver
        if self._direction == "in":
            self.at_provider.records[0] = f"@ {TTL} NS {nameserver}."
            self._world.provider.publish(self.at_provider)
        else:
            self._apply()

    def _ns_record(self, nameserver: str) -> str:
        return f"{self.name}. NS {nameserver}."

    def _apply(self, *, is_moving: bool = True) -> None:
        nameserver = NODE_NS if self._direction == "in" else self._nameserver
        sets = [("@", "NS", f"{nameserver}."), ("*.hosts", "A", "192.0.2.1"), ("www", "A", "192.0.2.1")]
        records = [{"name": name, "type": type_, "ttl": TTL, "data": data} for name, type_, data in sets]
        zone = {"name": self.name, "ttl": KEY_TTL, "dnssec": True, "records": records}
        if is_moving:
            zone["move"] = {"direction": self._direction, "nameservers": PROVIDER_NS, "keys": self._keys}
        with self._world.node.client() as client:
            client.apply([Zone.model_validate(zone)])


def outcome_of(resolver: str, name: str) -> str:
    """Whose validated answer a resolver returns, "missing" for a validated denial, or what is wrong."""
    response = dns.query.tcp(dns.message.make_query(name, "A", want_dnssec=True), resolver, timeout=TIMEOUT)
    if response.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        return dns.rcode.to_text(response.rcode())
    if not response.flags & dns.flags.AD:
        return "unsigned"
    return " ".join(SOURCES[address] for address in addresses_of(response)) or "missing"


@contextmanager
def querying(zones: Sequence[str]) -> Iterator[dict[str, dict[str, Counter[str]]]]:
    """Queries all resolvers during the block: for a name that they cache, for new names that exist, and for missing
    ones. Yields the outcomes by zone and resolver."""
    outcomes: dict[str, dict[str, Counter[str]]] = {zone: defaultdict(Counter) for zone in zones}
    is_over = threading.Event()

    def query_all(title: str, number: int) -> None:
        for zone in zones:
            for host in ("www", f"h{number}.hosts", f"missing{number}"):
                try:
                    outcome = outcome_of(RESOLVERS[title], f"{host}.{zone}")
                except Exception as error:
                    outcome = repr(error)
                is_lost = outcome == "missing" and not host.startswith("missing")
                outcomes[zone][title]["lost" if is_lost else outcome] += 1

    def keep_querying(title: str) -> None:
        for number in count(1):
            if is_over.wait(QUERY_INTERVAL):
                return
            query_all(title, number)

    for title in RESOLVERS:
        query_all(title, 0)
    threads = [threading.Thread(target=keep_querying, args=(title,)) for title in RESOLVERS]
    for thread in threads:
        thread.start()
    try:
        yield outcomes
    finally:
        is_over.set()
        for thread in threads:
            thread.join()


def run_together(moves: Sequence[Steps]) -> None:
    """Continues each move at the time that it has named."""
    due = dict.fromkeys(moves, 0.0)
    while due:
        steps = min(due, key=due.__getitem__)
        time.sleep(max(due[steps] - time.time(), 0))
        if next_time := next(steps, None):
            due[steps] = next_time
        else:
            del due[steps]


def start_resolvers(stack: ExitStack, folder: Path, ds: str) -> None:
    for title, settings in (("Unbound", ()), ("strict Unbound", ("harden-algo-downgrade: yes",))):
        address = RESOLVERS[title]
        stubs = {"example": (PARENT, 53)}
        options: Any = {"stubs": stubs, "trust_anchor": ds, "listen": (address, 53), "settings": settings}
        stack.enter_context(running_unbound(folder / address, **options))
    stack.enter_context(running_bind_resolver(folder / "resolver", RESOLVERS["BIND"], PARENT, ds))


def main(folder: Path) -> None:
    output_of(folder, "ip", "link", "set", "lo", "up")
    for address in (PARENT, PROVIDER, RESOLVERS["BIND"]):  # BIND listens only on addresses of interfaces
        output_of(folder, "ip", "address", "add", f"{address}/8", "dev", "lo")
    with ExitStack() as stack:
        node = stack.enter_context(running_node(folder / "state", dns=53))
        parent = stack.enter_context(running_bind(folder / "parent", PARENT))
        provider = stack.enter_context(running_bind(folder / "provider", PROVIDER))
        hosts = {"ns": PARENT, f"{NODE_NS}.": NODE, f"{PROVIDER_NS}.": PROVIDER}
        records = ["@ 3600 NS ns", *(f"{host} 3600 A {address}" for host, address in hosts.items())]
        parent_zone = SignedZone(folder / "parent", "example", TTL, records=records)
        world = World(folder, node, provider, parent, parent_zone)
        eventually(node.is_ready)

        inward = MovingZone(world, "in.example", "in")
        inward.delegate(inward.at_provider.ds())
        rsa = MovingZone(world, "rsa.example", "in", algorithm="RSASHA256")
        rsa.delegate(rsa.at_provider.ds("SHA-384"))
        outward = MovingZone(world, "out.example", "out")
        outward.delegate(outward.own_ds)
        hasty = MovingZone(world, "hasty.example", "in", key_ttl=3600)
        hasty.delegate(hasty.at_provider.ds())

        start_resolvers(stack, folder, parent_zone.ds())
        zones = (inward, rsa, outward, hasty)
        with querying([zone.name for zone in zones]) as outcomes:
            run_together([inward.follow(), rsa.follow(), outward.follow(), hasty.skip_exchange()])
    report = {
        zone.name: {"steps": zone.steps, "is_accepted": zone.is_accepted, "outcomes": outcomes[zone.name]}
        for zone in zones
    }
    (folder / "report.json").write_text(json.dumps(report, indent=1))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
