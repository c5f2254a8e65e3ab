"""The random changes and mistakes of an operator, each by command, API or file."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

from tests.previews.company import Json
from tests.previews.pages.machines import NAMES
from tests.previews.pages.network import CLOSED_PORT, IPV6_OF, PORTS, ip_of, machine_of, version_of
from tests.previews.pages.scene import Scene
from tests.previews.pages.terminal import Change, Command, Request

KINDS = {"addresses": "address", "monitors": "monitor", "pools": "pool"}
MAX_SERVERS = 5
HEADERS = {"User-Agent": "our-checks"}


@dataclass
class Operator:
    """`prepare_machine` returns the IP address of an unused machine, which may not be ready. `prepare_site` may
    break a name, an IP version or both on the present machines; empty and 0 stand for all."""

    random: Random
    scene: Scene
    drained: list[str]
    revisions: list[int]
    exports: dict[int, str]
    scenario_options: str
    prepare_machine: Callable[[], str]
    prepare_site: Callable[[str, int], None]

    def draw(self) -> Change | None:
        """None if the drawn kind of change does not fit the configuration."""
        weights = {
            self.add_server: 3,
            self.move_server: 5,
            self.remove_server: 2,
            self.set_endpoint: 2,
            self.replace_address: 2,
            self.change_monitor: 10 if self._broken_servers else 4,
            self.give_another_monitor: 1,
            self.rename: 2,
            self.add_name: 2,
            self.remove_name: 1,
            self.add_ipv6: 3,
            self.share: 2,
            self.unshare: 1,
            self.drain: 2,
            self.undrain: 4,
            self.disable: 1,
            self.enable: 4,
            self.undo_earlier: 2,
            self.roll_back: 2,
            self.apply_export: 2,
        }
        [make] = self.random.choices([*weights], [*weights.values()])
        return make()

    def add_server(self) -> Change | None:
        if len(self._machines) >= MAX_SERVERS:
            return None
        name = self._new_name("server")
        beside = self.random.choice(self._servers)
        ips = self._new_endpoints(beside)
        share = self.random.choice([None, None, 40])
        line = f"server add {name} {','.join(ips)} --beside {beside}" + (f" --share {share}" if share else "")
        return self._either(line, "/servers/add", name=name, endpoints=ips, beside=[beside], share=share)

    def move_server(self) -> Change:
        server = self.random.choice(self._servers + 3 * self._broken_servers)
        ips = self._new_endpoints(server)
        return self._either(f"server set {server} {','.join(ips)}", "/servers/change", name=server, endpoints=ips)

    def remove_server(self) -> Change | None:
        if len(self._machines) < 3:
            return None
        server = self.random.choice(self._servers)
        return self._either(f"server remove {server}", "/servers/remove", name=server)

    def set_endpoint(self) -> Change:
        address = self._any("addresses")
        return self._set("addresses", address, "endpoint", self._new_endpoint(address))

    def replace_address(self) -> Change:
        pool = self._any("pools")
        member, *others = pool["addresses"]
        name = self._new_name("address")
        former = self.scene.documents["addresses"][member["address"]]
        address = {"name": name, "endpoint": self._new_endpoint(former), "monitors": former["monitors"]}
        changed_pool = pool | {"addresses": [member | {"address": name}, *others]}
        remark = f"{name} at {address['endpoint']} replaces {member['address']} in {pool['name']}"
        return _apply(remark, addresses=[address], pools=[changed_pool])

    def change_monitor(self) -> Change:
        return self._set("monitors", self._any("monitors"), *self._monitor_setting())

    def give_another_monitor(self) -> Change:
        address = self._any("addresses")
        field, value = self._monitor_setting()
        name = self._new_name("monitor")
        monitor = self.scene.documents["monitors"][address["monitors"][0]["monitor"]] | {"name": name, field: value}
        remark = f"{address['name']} gets {name} with {field}={value}"
        return _apply(remark, monitors=[monitor], addresses=[address | {"monitors": [name]}])

    def rename(self) -> Change:
        section, kind = self.random.choice([*KINDS.items()])
        return Command(f"rename {kind} '{self._any(section)['name']}' {self._new_name(kind)}")

    def add_name(self) -> Change | None:
        missing = [name for name in NAMES if name not in self._names]
        if not missing:
            return None
        self.prepare_site(missing[0], 0)
        if self.random.random() < 0.4:
            return self._copy_domains(missing[0], "A", "AAAA")
        return new_name(missing[0], self.random.choice(["", self.scenario_options]))

    def remove_name(self) -> Change | None:
        """Its users return to the plain record, or to IPv4."""
        domain = self._any("access_domains")
        if domain["type"] == "A" and domain["name"] != steered(NAMES[3]):
            return None
        return Command(f"delete domain {domain['name']}/{domain['type']}")

    def add_ipv6(self) -> Change | None:
        """As in *Add IPv6 later*: the first name, and then the others."""
        domains = self.scene.documents["access_domains"]
        missing = [name for name in NAMES if name in self._names and f"{steered(name)}/AAAA" not in domains]
        if not missing:
            return None
        if missing[0] != NAMES[0]:
            name = self.random.choice(missing)
            self.prepare_site(name, 6)
            return self.random.choice([new_name(name), self._copy_domains(name, "AAAA")])
        machines = {use.pool["name"]: machine_of(use.page.ip) for use in self.scene.uses() if use.page.name == NAMES[0]}
        if len(machines) < 3:
            return None
        self.prepare_site(self.random.choice(["", NAMES[0]]), 6)
        return first_name([*machines.values()], self.scenario_options, has_ipv6=True)

    def share(self) -> Change:
        return Command(f"share {self.random.choice(NAMES[1:])} --pools-of {NAMES[0]} --drop-checks")

    def unshare(self) -> Change:
        path = self.random.choice(["", "", "--path /health", "--path /helth", "--path /retired"])
        return Command(f"unshare {self.random.choice(NAMES[1:])} {path}")

    def drain(self) -> Change:
        return Command(f"drain {self.random.choice(self._servers)} --reason disks")

    def undrain(self) -> Change | None:
        if not self.drained:
            return None
        name = self.random.choice(self.drained)
        return self._either(
            f"undrain {self.scene.documents['addresses'][name]['endpoint']}", "/undrain", addresses=[name]
        )

    def disable(self) -> Change:
        section = self.random.choice(["addresses", "pools"])
        return Command(f"disable {KINDS[section]} '{self._any(section)['name']}'")

    def enable(self) -> Change | None:
        disabled = [
            f"{KINDS[section]} '{name}'"
            for section in ("addresses", "pools")
            for name, document in self.scene.documents[section].items()
            if not document["enabled"]
        ]
        return Command(f"enable {self.random.choice(disabled)}") if disabled else None

    def undo(self, revision: int) -> Change:
        return self._either(f"undo {revision}", f"/undo?revision={revision}")

    def undo_earlier(self) -> Change | None:
        """The first revision is the set-up."""
        recent = self.revisions[1:][-4:]
        return self.undo(self.random.choice(recent)) if recent else None

    def roll_back(self) -> Change:
        revision = self.random.choice(self.revisions)
        return self._either(f"rollback {revision}", f"/rollback?revision={revision}")

    def apply_export(self) -> Change:
        revision, text = self.random.choice([*self.exports.items()])
        return Command(self.random.choice(["apply", "apply --prune"]), text, f"(the export of revision {revision})")

    @property
    def _servers(self) -> list[str]:
        return sorted({address["endpoint"] for address in self.scene.documents["addresses"].values()})

    @property
    def _machines(self) -> set[str]:
        return set(map(machine_of, self._servers))

    @property
    def _broken_servers(self) -> list[str]:
        return sorted({use.page.ip for use in self.scene.uses() if self.scene.errors[use.page]})

    @property
    def _names(self) -> set[str]:
        return {use.page.name for use in self.scene.uses()}

    def _any(self, section: str) -> Json:
        return self.random.choice([*self.scene.documents[section].values()])

    def _new_name(self, kind: str) -> str:
        return f"{kind}-{self.revisions[-1]}"

    def _new_endpoint(self, address: Json) -> str:
        return ip_of(self.prepare_machine(), version_of(address["endpoint"]))

    def _new_endpoints(self, like: str) -> list[str]:
        """Those of another machine, in the IP versions of this endpoint's server."""
        addresses = self.scene.documents["addresses"].values()
        servers = {address["server"] for address in addresses if address["endpoint"] == like and address.get("server")}
        ips = {like} | {address["endpoint"] for address in addresses if address.get("server") in servers}
        machine = self.prepare_machine()
        return sorted({ip_of(machine, version_of(ip)) for ip in ips})

    def _copy_domains(self, name: str, *types: str) -> Command:
        domains = self.scene.documents["access_domains"].values()
        models = [domain for domain in domains if domain["name"] == steered(NAMES[0]) and domain["type"] in types]
        copies = [domain | {"name": steered(name), "public_names": [name]} for domain in models]
        return _apply(f"{name} gets the pools of {NAMES[0]} for {' and '.join(types)}", access_domains=copies)

    def _monitor_setting(self) -> tuple[str, object]:
        values = {
            "path": ["/", "/health", "/helth", "/helth", "/helth?full=1", "/retired"],
            "host": [*NAMES[:2], "wwww.example.com"],
            "port": [*PORTS[self._any("monitors")["protocol"]], CLOSED_PORT],
            "headers": [HEADERS],
            "status_threshold": [400, 500],
        }
        return self.random.choice([(field, value) for field in values for value in values[field]])

    def _either(self, line: str, path: str, **body: object) -> Change:
        return self.random.choice([Command(line), Request("POST", path, body or None)])

    def _set(self, section: str, document: Json, field: str, value: object) -> Change:
        name = document["name"]
        ways = [
            Command(f"set {KINDS[section]} '{name}' '{field}={json.dumps(value) if value is HEADERS else value}'"),
            Request("PATCH", f"/{section}/{name}", {field: value}),
            _apply(f"{name} with {field}={value}", **{section: [document | {field: value}]}),
        ]
        return self.random.choice(ways)


def steered(name: str) -> str:
    return name.replace(".", ".gtm.", 1)


def first_name(machines: list[str], checks: str, *, has_ipv6: bool) -> Command:
    """The options for `checks` have {name} in place of the host."""
    endpoints = [f"{ip},{IPV6_OF[ip]}" if has_ipv6 else ip for ip in machines]
    servers = "--mobile {} --telecom {} --unicom {}".format(*endpoints)
    return Command(f"scenario multi-isp {steered(NAMES[0])} {servers} {checks.format(name=NAMES[0])} --enable")


def new_name(name: str, own_checks: str = "") -> Command:
    """With the options for `own_checks`, the name gets copies of the first name's pools. Otherwise it shares them."""
    if not own_checks:
        return Command(f"scenario multi-isp {name} --pools-of {NAMES[0]} --enable")
    checks = own_checks.format(name=name)
    return Command(f"scenario multi-isp {steered(name)} --servers-of {NAMES[0]} {checks} --enable")


def _apply(remark: str, **sections: list[Json]) -> Command:
    return Command("apply", json.dumps(sections), f"({remark})")
