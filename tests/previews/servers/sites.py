"""The model and the commands for names whose users get the nearest site."""

from collections.abc import Iterator

from tests.previews.pages.terminal import Change, Command, Request
from tests.previews.servers.commands import MAX_SERVERS, SHARES, TEAM, Operator, Step
from tests.previews.servers.model import FIRST, Model, Part, Pool, State

SPELLINGS = {
    "frankfurt": ("frankfurt", "法兰克福"),
    "virginia": ("Virginia", "us-east-1"),
    "singapore": ("singapore", "新加坡"),
    "sydney": ("sydney", "悉尼"),
}
FIRST_SITES = ("frankfurt", "virginia", "singapore")

NEAREST = {
    "os_euro_fr": ("frankfurt", "virginia", "singapore", "sydney"),
    "os_namerica_mx": ("virginia", "frankfurt", "sydney", "singapore"),
    "os_asia_my": ("singapore", "sydney", "frankfurt", "virginia"),
    "os_oceanica_nz": ("sydney", "singapore", "virginia", "frankfurt"),
}


class SiteModel(Model):
    """Its pools belong to sites instead of lines."""

    lines = (*NEAREST, "default")

    def pools_for(self, owner: str, version: int, line: str) -> list[Pool]:
        pools = [pool for site in NEAREST.get(line, SPELLINGS) for pool in self.pools[owner, version, site]]
        return pools if line in NEAREST else sorted(pools, key=lambda pool: pool.position)

    def add_at(self, site: str, server: str, ips: dict[int, str]) -> None:
        for owner in set(self.owners.values()):
            for version, ip in ips.items():
                self.parts[Part(owner, version, server)] = State(ip)
                if pools := self.pools[owner, version, site]:
                    first = next(iter(pools[0].weights))
                    self._separate_standbys(owner, version, first)
                    pools[0].weights[server] = pools[0].weights[first]
                else:
                    last = max((pool.position for pool in self.pools_for(owner, version, "default")), default=0)
                    pools.append(Pool("round_robin", {server: 1}, last + 1))

    def remove(self, server: str) -> None:
        """Standbys from other sites do not keep a site alive."""
        for pools in filter(None, self.pools.values()):
            first, *others = pools[0].weights
            if first == server and (pools[0].policy == "sequence" or not others):
                pools.clear()
        super().remove(server)


class SiteOperator(Operator):
    scenario = "nearest-site"
    model_type = SiteModel
    with_standby = ("singapore", "virginia")

    def first_changes(self) -> Iterator[Change]:
        self.model.pools = {(FIRST, version, site): [] for version in self.versions for site in SPELLINGS}
        options = ""
        for site in FIRST_SITES:
            ips = self._new_ips(self.versions)
            self.model.add_at(site, f"{site}-1", ips)
            options += f" --site {site}={','.join(ips.values())}"
        yield Command(f"scenario nearest-site www.example.com --zone example.com{options} --protocol tcp --enable")
        yield Request("PUT", f"/teams/{TEAM}", {"names": [f"{TEAM}.example.com"]})
        yield from (self.add_name().change for _ in range(2))

    def weights(self) -> dict:
        return super().weights() | {self.add: 2, self.add_at_site: 6, self.remove: 5}

    def add_at_site(self) -> Step | None:
        if len(self._servers()) >= MAX_SERVERS:
            return None
        site = self._random.choice([*SPELLINGS])
        typed = self._random.choice(SPELLINGS[site])
        name = f"new-{next(self._numbers)}"
        ips = self._new_ips([4] if self._random.random() < 0.2 else self.versions)
        share = self._random.choice([None, None, None, *SHARES])
        is_new = not all(self.model.pools[FIRST, version, site] for version in ips)
        self.model.add_at(site, name, ips)
        if share:
            self.model.give_share(name, share)
        line = f"server add {name} {' '.join(ips.values())} --site {typed}" + (f" --share {share}" if share else "")
        change = self._either(line, "/servers/add", name=name, endpoints=[*ips.values()], site=typed, share=share)
        return Step(change, may_be_refused=bool(share) and (is_new or not any(self.model.divided_pools(name))))
