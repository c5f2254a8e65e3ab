"""Random names with sites, and random health for their servers."""

from dataclasses import replace
from random import Random

from tests.support import given
from tests.support.line_table import table
from trunkline.documents.config import Config
from trunkline.documents.settings import Settings
from trunkline.documents.sites import population_centres
from trunkline.health.availability import Availability
from trunkline.health.status import Health, Rank, Status, split_status
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason

SITES = ("Frankfurt", "Virginia", "Singapore", "San Jose", "Tokyo", "Beijing", "Shanghai", "Guangzhou")
LINES = ("mobile", "telecom", "os_asia", "os_euro", "internal", "cn_region_guangdong", "os_asia_jp", "default")
UP = Status(Health.OK, True, Reason("available_last"))
DOWN = Status(Health.EXCEPTIONAL, False, Reason("down_last"))


def world() -> LineTable:
    """Some countries and provinces, and carriers with and without a province."""
    clients = [[line] for line in (*list(population_centres())[::7], *LINES[:-1])]
    for carrier in ("mobile", "telecom"):
        clients += [[f"cn_{carrier}_{name}", f"cn_region_{name}"] for name in ("guangdong", "jilin", "anhui")]
    return table({f"11.0.{number}.0/24": lines for number, lines in enumerate(clients)})


def random_config(random: Random) -> Config:
    """Two names on the same sites, each with its own pools and servers."""
    sites = random.sample(SITES, random.randint(1, 5))
    share_with_lines = random.choice([0, 0, 0.4])
    documents = [Settings(by_line=random.random() < 0.3)]
    servers = []
    for name in ("gtm", "www"):
        refs = []
        for site in sites:
            own = [f"{name}-{site}-{number}" for number in range(random.randint(1, 2))]
            servers += own
            members = [{"address": server, "lines": [random.choice(LINES)]} for server in own]
            policy = "source_nearest" if random.random() < share_with_lines else "round_robin"
            documents.append(given.pool(own[0], members, site=site, policy=policy, enabled=random.random() < 0.9))
            refs.append({"pool": own[0], "lines": [random.choice(LINES)] if random.random() < share_with_lines else []})
        fields = {
            "all_down": random.choice(["as_if_up", "responding", "servfail"]),
            "parent_lines": random.random() < 0.5,
        }
        documents.append(given.domain(f"{name}.example.com", refs, policy="proximity", **fields))
    return given.config(given.zone(), given.monitor(), given.addresses(*servers, monitors=["web"]), documents)


def random_health(random: Random, config: Config) -> Availability:
    share_of_failing = random.choice([0.2, 0.6, 1])
    statuses = {name: _failing(random) for name in config.addresses if random.random() < share_of_failing}
    return given.availability(config).with_statuses(config, statuses)


def _failing(random: Random) -> Status:
    line = random.choice(LINES[:-1])
    on_line, elsewhere = random.sample([UP, DOWN], 2)
    split = split_status(
        [((line, on_line), ("default", elsewhere))], lambda lines: on_line if line in lines else elsewhere
    )
    better = random.choice([UP, split])
    sidelined = replace(DOWN, tolerated=(random.choice([DOWN, better]), better, better))
    shaky = replace(UP, rank_as_replacement=Rank.FAILING_OFTEN)
    return random.choice([DOWN, DOWN, DOWN, split, sidelined, shaky, replace(DOWN, responding=better)])
