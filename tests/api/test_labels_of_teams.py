"""Whatever team a does with labels, servers and shared pools, the databases of team b answer as they would without."""

from itertools import product
from random import Random

import dns.message
import pytest

from tests.api.two_teams import two_teams
from tests.support.waiting import wait_until
from trunkline.steering.memory import documents_to_store

pytestmark = pytest.mark.anyio

NETWORKS = {4: "198.51.100.", 6: "2001:db8::"}
TYPES = {4: "A", 6: "AAAA"}
STAYING = {"policy": "sequence", "sequence_mode": "non_preemptive"}
LABELS = ("db-1", "db-2", "app-1", None)

DATABASES = {"own.b.example": ("b", "b"), "mixed.b.example": ("", "b"), "shared.b.example": ("", "")}
"""The owners of the pools for IPv4 and IPv6."""


def pool_with_addresses(name, version, team, labels):
    addresses = [
        {"name": f"{name}-{number}", "endpoint": f"{NETWORKS[version]}{number}", "server": label, "team": team}
        for number, label in enumerate(labels, 1)
    ]
    members = [address["name"] for address in addresses]
    pool = {"name": name, "type": f"IPv{version}", "addresses": members, "team": team, **STAYING}
    return {"addresses": addresses, "pools": [pool]}


def domain(name, version, pool):
    return {"name": name, "type": TYPES[version], "enabled": True, "pools": [pool]}


def write_of_a(random, revisions):
    version = random.choice([4, 6])
    labels = LABELS[:2] if random.random() < 0.6 else random.choices(LABELS, k=2)
    pools = [f"a{version}", f"shared.b.example{version}", "mixed.b.example4"]
    address = f"a{version}-{random.choice([1, 2])}"
    server = random.choice([*LABELS[:3], address, f"{NETWORKS[version]}1"])
    ips = [f"{NETWORKS[version]}{random.randint(1, 5)}"]
    change = random.choice([{"endpoints": ips}, {"share": 30}, {"enabled": False}, {"enabled": True}])
    return random.choice(
        [
            ("POST /servers/add", {"name": random.choice(["db-2", "db-3"]), "endpoints": ips, "beside": [address]}),
            ("POST /servers/add", {"name": "app-1", "endpoints": ips, "beside": [server]}),
            ("POST /servers/change", {"name": server, **change}),
            ("POST /servers/remove", {"name": server}),
            ("POST /share", {"names": ["db.a.example"], "pools_of": random.choice([*DATABASES])}),
            ("POST /unshare", {"name": random.choice(["db.a.example", "shared.b.example"])}),
            ("POST /undrain", {"addresses": [address]}),
            (f"POST /undo?revision={random.choice(revisions[-3:])}", None),
            ("POST /apply", pool_with_addresses(f"a{version}", version, "a", labels)),
            ("POST /apply", {"access_domains": [domain("db.a.example", version, random.choice(pools))]}),
            (f"PUT /overrides/{address}", {"state": "drain", "reason": "by a"}),
            (f"DELETE /overrides/{address}", None),
        ]
    )


async def settled_answers(teams):
    def is_settled():
        published = teams.node.published
        config = published.compiled.config
        pending = documents_to_store(config, published.availability, config.access_domains)
        return config.revision == teams.node.stored.revision and pending == ([], [])

    await wait_until(is_settled)
    queries = (dns.message.make_query(*question, id=1).to_wire() for question in product(DATABASES, TYPES.values()))
    return [teams.harness.engine.answer(query, "192.0.2.200", tcp=True) for query in queries]


async def answers_during_drains(folder, seed, writes_between):
    """An admin drains single addresses of the databases, which shows whether their lists move together."""
    folder.mkdir()
    of_admin = Random(seed)
    of_a = Random(seed + 1000)
    history = []
    async with two_teams(folder) as teams:
        for name, owners in {**DATABASES, "a": ("a", "a")}.items():
            for version, team in zip(TYPES, owners, strict=True):
                pool = f"{name}{version}"
                domains = [domain(name if name in DATABASES else "db.a.example", version, pool)]
                sections = pool_with_addresses(pool, version, team, LABELS[:2]) | {"access_domains": domains}
                await teams.do("admin", "POST /apply", sections)
        revisions = [teams.node.stored.revision]
        for _ in range(8):
            before = await settled_answers(teams)
            for _ in range(writes_between):
                write = write_of_a(of_a, revisions)
                response = await teams.send("a", *write)
                assert not response.is_server_error, write
                if response.is_success:
                    revisions.append(response.json()["revision"])
                assert await settled_answers(teams) == before, write
            address = f"{of_admin.choice([*DATABASES])}{of_admin.choice([4, 6])}-{of_admin.choice([1, 2])}"
            await teams.do("admin", f"PUT /overrides/{address}", {"state": "drain", "reason": "reboot"})
            history.append(await settled_answers(teams))
            await teams.do("admin", f"DELETE /overrides/{address}")
    return history


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed", [1, 2, *(pytest.param(seed, marks=[pytest.mark.slow, pytest.mark.long_form]) for seed in range(3, 11))]
)
async def test_random_writes_of_one_team_change_no_answer_of_another(tmp_path, seed):
    alone = await answers_during_drains(tmp_path / "alone", seed, writes_between=0)
    assert len(set(map(tuple, alone))) > 1
    assert await answers_during_drains(tmp_path / "beside", seed, writes_between=16) == alone
