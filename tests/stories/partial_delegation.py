"""A provider delegates parts of its zones to a node that hosts the whole zones. BIND is the provider and the resolver.

Run it in a network namespace. It writes what the resolver and `doctor` say to report.json in the given folder.
"""

import json
import sys
from contextlib import ExitStack
from pathlib import Path

import dns.message
import dns.query
import dns.rcode

from tests.stories.signing_bind import output_of, running_named
from tests.support import given
from tests.support.processes import running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.client.harm import refusing_harm
from trunkline.documents.zones.zone import Zone

NODE = "127.0.0.1"
ROOT = "127.0.0.3"
PROVIDER = "127.0.0.4"
RESOLVER = "127.0.0.5"
FRESH_RESOLVER = "127.0.0.6"

AT_ROOT = [
    "@ NS root.",
    f"root. A {ROOT}",
    f"dns.example.net. A {PROVIDER}",
    f"ns1.example.net. A {NODE}",
    "example.com. NS dns.example.net.",
    "example.org. NS dns.example.net.",
]
AT_PROVIDER = {
    "example.com": [
        "@ NS dns.example.net.",
        "@ MX 10 mail.example.net.",
        "www NS ns1.example.net.",
        "apps NS balancer",
        f"balancer A {NODE}",
        "foreign NS other",
        "other A 127.0.0.9",
        "plain A 127.0.1.1",
    ],
    "example.org": ["@ NS dns.example.net.", "www A 127.0.1.1", "www.gtm NS ns1.example.net."],
}
STEERED = [
    *(f"{label}.example.com" for label in ("www", "shop.apps", "foreign", "plain")),
    "www.gtm.example.org",
    "www.none.example.org",
]


def serve(stack: ExitStack, folder: Path, address: str, zones: dict[str, list[str]]) -> None:
    folder.mkdir()
    for name, records in zones.items():
        (folder / f"{name}zone").write_text("\n".join(["$TTL 60", "@ SOA ns admin 1 60 60 3600 60", *records, ""]))
    statements = [f'zone "{name}" {{ type primary; file "{name}zone"; }};' for name in zones]
    stack.enter_context(running_named(folder, address, "recursion no; dnssec-validation no;", statements))


def resolve(stack: ExitStack, folder: Path, address: str) -> None:
    folder.mkdir()
    (folder / "hints").write_text(f". 3600 NS root.\nroot. 3600 A {ROOT}\n")
    options = "dnssec-validation no; allow-recursion { 127.0.0.0/8; };"
    stack.enter_context(running_named(folder, address, options, ['zone "." { type hint; file "hints"; };']))


def zone(name: str) -> Zone:
    return Zone(name=name, records=(given.records("@", "NS", "ns1.example.net."),))


def observe(client: Client, resolver: str) -> dict[str, object]:
    queries = {type_: dns.message.make_query("www.example.com", type_) for type_ in ("A", "AAAA", "HTTPS")}
    queries["MX"] = dns.message.make_query("example.com", "MX")
    responses = {type_: dns.query.udp(query, resolver, TIMEOUT) for type_, query in queries.items()}
    return {
        "answers": {type_: [dns.rcode.to_text(each.rcode()), len(each.answer)] for type_, each in responses.items()},
        "gaps": {gap.id: f"{gap.summary}; {gap.remedy}" for gap in client.doctor().gaps if "delegation" in gap.code},
    }


def main(folder: Path) -> None:
    output_of(folder, "ip", "link", "set", "lo", "up")
    for address in (ROOT, PROVIDER, RESOLVER, FRESH_RESOLVER):  # BIND listens only on addresses of interfaces
        output_of(folder, "ip", "address", "add", f"{address}/8", "dev", "lo")
    with ExitStack() as stack:
        serve(stack, folder / "root", ROOT, {".": AT_ROOT})
        serve(stack, folder / "provider", PROVIDER, AT_PROVIDER)
        resolve(stack, folder / "resolver", RESOLVER)
        resolve(stack, folder / "fresh", FRESH_RESOLVER)
        node = stack.enter_context(running_node(folder / "state", "--resolver", RESOLVER, dns=53))
        eventually(node.is_ready)
        client = stack.enter_context(Client(f"http://{NODE}:{node.http}", (node.state / "token").read_text().strip()))
        zones = map(zone, ("example.com", "gtm.example.org", "none.example.org"))
        domains = [given.domain(name, ["web"]) for name in STEERED]
        client.apply([*zones, given.address("one", "127.0.1.1"), given.pool("web", ["one"]), *domains])
        report = {"before": observe(client, RESOLVER)}

        client.apply([zone("www.example.com"), zone("apps.example.com")])
        report["beside"] = observe(client, RESOLVER)
        for name in ("foreign.example.com", "plain.example.com"):
            client.delete("access_domain", f"{name}/A")
        with refusing_harm(accept_loss=["example.com"]):
            client.delete("zone", "example.com")
        report["after"] = observe(client, FRESH_RESOLVER)
    (folder / "report.json").write_text(json.dumps(report))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
