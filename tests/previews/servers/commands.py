"""Draws commands for servers, and changes the model as each of them says."""

import shlex
from collections.abc import Iterable, Iterator
from itertools import count
from random import Random
from typing import NamedTuple

from tests.previews.company import NETWORKS
from tests.previews.pages.terminal import Change, Command, Request
from tests.previews.servers.model import CARRIERS, FIRST, Model, Part, Pool, State
from tests.previews.servers.stage import Stage

TEAM = "pay"
"""It owns the name with this label, and that name's copies."""

NAMES = (TEAM, "api", "shop", "blog")
SHARES = (10, 30, 60)
MAX_SERVERS = 6


class Step(NamedTuple):
    change: Change
    may_be_refused: bool = False
    is_by_team: bool = False


class Operator:
    """A method returns None, and leaves the model alone, if its command makes no sense now."""

    scenario = "multi-isp"
    model_type = Model
    with_standby = ("unicom", "telecom")
    """The first server of the second can become the standby of the first."""

    def __init__(self, random: Random, stage: Stage) -> None:
        self.model = self.model_type({FIRST: FIRST})
        self.versions = random.choice([(4,), (4, 6)])
        self._random = random
        self._stage = stage
        self._numbers = count(1)

    def first_changes(self) -> Iterator[Change]:
        ips = {carrier: self._new_ips(self.versions) for carrier in CARRIERS}
        options = " ".join(f"--{carrier} {','.join(ips[carrier].values())}" for carrier in CARRIERS)
        yield Command(f"scenario multi-isp www.example.com --zone example.com {options} --protocol tcp --enable")
        yield Request("PUT", f"/teams/{TEAM}", {"names": [f"{TEAM}.example.com"]})
        for carrier in CARRIERS:  # so that builds whose scenarios name no servers can be judged too
            yield Request("PATCH", f"/addresses/www {carrier.title()} 1", {"server": f"{carrier}-1"})
        for version in self.versions:
            self.model.pools[FIRST, version, "default"] = [Pool("sequence", {f"{line}-1": 1 for line in CARRIERS})]
            for carrier in CARRIERS:
                self.model.parts[Part(FIRST, version, f"{carrier}-1")] = State(ips[carrier][version])
                self.model.pools[FIRST, version, carrier] = [Pool("round_robin", {f"{carrier}-1": 1})]
        yield from (self.add_name().change for _ in range(2))

    def draw(self) -> tuple[str, Step | None]:
        weights = self.weights()
        (method,) = self._random.choices([*weights], [*weights.values()])
        return method.__name__, method()

    def weights(self) -> dict:
        return {
            self.add: 4,
            self.set_ips: 4,
            self.set_share: 2,
            self.remove: 2,
            self.set_one_ip: 1,
            self.choose_standby: 2,
            self.add_name: 1,
            self.share: 4,
            self.unshare: 5,
            self.drain: 5,
            self.undrain: 8,
            self.disable: 2,
            self.enable: 5,
        }

    def add(self) -> Step | None:
        if len(self._servers()) >= MAX_SERVERS:
            return None
        beside = self._server()
        name = f"new-{next(self._numbers)}"
        ips = self._new_ips(self._some_versions(beside))
        share = self._random.choice([None, *SHARES])
        self.model.add(name, ips, beside, share)
        line = f"server add {name} {' '.join(ips.values())} --beside {beside}" + (f" --share {share}" if share else "")
        change = self._either(line, "/servers/add", name=name, endpoints=[*ips.values()], beside=[beside], share=share)
        return Step(change, may_be_refused=bool(share) and not any(self.model.divided_pools(name)))

    def set_ips(self) -> Step:
        """If a part of a server has moved, the rest follows, as the warning advises."""
        moved = [server for server in self._servers() if len(self._ipv4_of(server)) > 1]
        server = moved[0] if moved else self._server()
        ips = {4: self._random.choice(self._ipv4_of(server))} if moved else self._new_ips(self._some_versions(server))
        self.model.move(self.model.parts_of(server), ips)
        line = f"server set {server} {' '.join(ips.values())}"
        return Step(self._either(line, "/servers/change", name=server, endpoints=[*ips.values()]))

    def set_one_ip(self) -> Step:
        part = self._random.choice([part for part in sorted(self.model.parts) if part.version == 4])
        ips = self._new_ips([4])
        self.model.move([part], ips)
        return Step(Request("PATCH", f"/addresses/{self._stage.address_of(part)}", {"endpoint": ips[4]}))

    def set_share(self) -> Step | None:
        server = self._server()
        if not any(self.model.divided_pools(server)):
            return None
        share = self._random.choice(SHARES)
        self.model.give_share(server, share)
        return Step(self._either(f"server set {server} --share {share}", "/servers/change", name=server, share=share))

    def remove(self) -> Step | None:
        if len(self._servers()) < 3:
            return None
        server = self._server()
        self.model.remove(server)
        is_last = not all(self.model.pools_for(FIRST, version, "default") for version in self.versions)
        return Step(self._either(f"server remove {server}", "/servers/remove", name=server), may_be_refused=is_last)

    def choose_standby(self) -> Step | None:
        version = self._random.choice(self.versions)
        own = self.with_standby[0]
        pools = self.model.pools[FIRST, version, own]
        parts = [Part(FIRST, version, f"{title}-1") for title in self.with_standby]
        if [[*pool.weights] for pool in pools] != [[parts[0].server]] or parts[1] not in self.model.parts:
            return None
        pools[0] = Pool("sequence", {part.server: 1 for part in parts}, pools[0].position)
        fields = {"policy": "sequence", "addresses": [*map(self._stage.address_of, parts)]}
        return Step(Request("PATCH", f"/pools/{'www' if version == 4 else 'www AAAA'} {own.title()}", fields))

    def add_name(self) -> Step | None:
        name = next((name for name in NAMES if name not in self.model.owners), None)
        if name is None:
            return None
        is_all_in_service = not any(state.drains or state.is_disabled for state in self.model.parts.values())
        is_copy = is_all_in_service and name != TEAM and self._random.random() < 0.3
        (self.model.unshare if is_copy else self.model.share)(name)
        option = "--protocol tcp --servers-of" if is_copy else "--pools-of"
        return Step(Command(f"scenario {self.scenario} {name}.example.com {option} www.example.com --enable"))

    def share(self) -> Step | None:
        """It is refused if the copies differ. The story checks that it changes no answer."""
        name = self._random.choice(NAMES)
        if self.model.owners.get(name) != name:
            return None
        self.model.share(name)
        line = f"share {name}.example.com --pools-of www.example.com"
        change = self._either(line, "/share", names=[f"{name}.example.com"], pools_of="www.example.com")
        return Step(change, may_be_refused=True)

    def unshare(self) -> Step | None:
        name = self._random.choice(NAMES)
        if self.model.owners.get(name) != FIRST:
            return None
        self.model.unshare(name)
        return Step(self._either(f"unshare {name}.example.com", "/unshare", name=f"{name}.example.com"))

    def drain(self) -> Step:
        whole = self.model.parts_of(self._server(part for part, state in self.model.parts.items() if state.drains))
        one = self._random.choice(whole)
        of_name = [part for part in whole if part.owner == one.owner]
        of_version = [part for part in whole if part.version == one.version]
        parts = self._random.choice([whole, whole, of_name, of_name, of_version, [one]])
        reason = f"work-{next(self._numbers)}"
        self.model.drain(parts, reason)
        return self._order(f"drain --reason {reason}{self._random.choice(['', ' --for 2h'])}", parts)

    def undrain(self) -> Step | None:
        drained = [*self.model.drains().values()]
        if not drained:
            return None
        parts = self._random.choice(drained)
        of_team = [part for part in self.model.parts_of(parts[0].server) if part.owner == TEAM]
        has_own_drain = any(set(other) <= set(of_team) for other in drained)
        if of_team and not has_own_drain and self._random.random() < 0.3:
            return Step(Command(f"undrain {parts[0].server}"), may_be_refused=True, is_by_team=True)
        self.model.undrain(parts)
        return self._order("undrain", parts)

    def disable(self) -> Step:
        whole = self.model.parts_of(self._server(self._disabled()))
        parts = self._random.choice([whole, [self._random.choice(whole)]])
        self.model.disable(parts)
        return Step(Command(f"disable {self._arguments(parts)}"))

    def enable(self) -> Step | None:
        if not self._disabled():
            return None
        part = self._random.choice(self._disabled())
        parts = [part] if self._random.random() < 0.3 else self.model.parts_of(part.server)
        self.model.enable(parts)
        return Step(Command(f"enable {self._arguments(parts)}"))

    def _order(self, command: str, parts: list[Part]) -> Step:
        """For a team, the name of a server means its own addresses."""
        server = parts[0].server
        if parts == [part for part in self.model.parts_of(server) if part.owner == TEAM]:
            return Step(Command(f"{command} {server}"), is_by_team=True)
        return Step(Command(f"{command} {self._arguments(parts)}"))

    def _arguments(self, parts: list[Part]) -> str:
        server = parts[0].server
        return server if parts == self.model.parts_of(server) else shlex.join(map(self._stage.address_of, parts))

    def _either(self, line: str, path: str, **body: object) -> Change:
        """These commands only pass their arguments on, and the request alone is faster."""
        return Command(line) if self._random.random() < 0.15 else Request("POST", path, body)

    def _servers(self) -> list[str]:
        return sorted({part.server for part in self.model.parts})

    def _server(self, preferred: Iterable[Part] = ()) -> str:
        return self._random.choice(self._servers() + 4 * sorted({part.server for part in preferred}))

    def _disabled(self) -> list[Part]:
        return sorted(part for part, state in self.model.parts.items() if state.is_disabled)

    def _ipv4_of(self, server: str) -> list[str]:
        return sorted({self.model.parts[part].ip for part in self.model.parts_of(server) if part.version == 4})

    def _some_versions(self, server: str) -> list[int]:
        return [4] if self._random.random() < 0.2 else sorted({part.version for part in self.model.parts_of(server)})

    def _new_ips(self, versions: Iterable[int]) -> dict[int, str]:
        number = next(self._numbers)
        return {version: f"{NETWORKS[version]}{number}" for version in versions}
