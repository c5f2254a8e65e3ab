"""While nothing is available, a non-preemptive list answers with its active member."""

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ActiveMember
from trunkline.health.availability import Availability, pool_status
from trunkline.health.status import Health, Status
from trunkline.reasons.reason import text
from trunkline.steering.choose import choose

NAME = "db.example.com"
STAYS = {"policy": "sequence", "sequence_mode": "non_preemptive"}
DOWN = Status(Health.EXCEPTIONAL, False, text("refused"))

OF_POOLS = [given.pool("Primary", ["primary"]), given.pool("Standby", ["standby"])]
BOTH = given.pool("Both", ["primary", "standby"], **STAYS)
ACTIVE_POOL = ActiveMember(name=f"access_domain {NAME}/A", member="Standby")
ACTIVE_ADDRESS = ActiveMember(name="pool Both", member="standby")


def answer_while_all_are_down(*documents):
    config = Config.of([*given.addresses("primary", "standby"), *documents])
    addresses = dict.fromkeys(config.addresses, DOWN)
    pools = {name: pool_status(pool, config, addresses) for name, pool in config.pools.items()}
    choice = choose(config.access_domains[f"{NAME}/A"], (), config, Availability(addresses, pools))
    assert choice.fallback_line
    return [address.name for pool in choice.pools for address in pool.addresses]


@pytest.mark.parametrize("all_down", ["all_addresses", "last_good", "as_if_up"])
def test_clients_never_get_the_former_primary(all_down):
    of_pools = given.domain(NAME, ["Primary", "Standby"], all_down=all_down, **STAYS)
    assert answer_while_all_are_down(*OF_POOLS, of_pools, ACTIVE_POOL) == ["standby"]
    for policy in ("sequence", "source_nearest"):
        of_addresses = given.domain(NAME, [{"pool": "Both", "lines": ["default"]}], all_down=all_down, policy=policy)
        assert answer_while_all_are_down(BOTH, of_addresses, ACTIVE_ADDRESS) == ["standby"]


def test_a_drain_of_the_active_member_moves_no_client_to_a_dead_one():
    documents = BOTH, given.domain(NAME, ["Both"]), ACTIVE_ADDRESS, given.override("standby", "drain")
    assert answer_while_all_are_down(*documents) == ["standby"]


def test_without_an_active_member_only_the_first_address_answers():
    assert answer_while_all_are_down(BOTH, given.domain(NAME, ["Both"])) == ["primary"]
