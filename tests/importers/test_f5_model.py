"""Every name that `import f5` does not list gets the answers of the model of BIG-IP."""

from collections import Counter
from random import Random

import pytest

from tests.importers.imported import imported, same_answers
from tests.importers.models.f5 import Query
from tests.importers.models.f5_exports import CLIENTS, Writer, random_bigip
from tests.support.marks import LONG_RUN

FAILURE_RATES = (0, 0.15, 0.3, 0.6, 1)
"""In each state of health, the chance that a probe fails."""

CLIENTS_PER_STATE = 2


def health(random, failure_rate):
    """A state of health: whether the probe of a monitor at an address and port succeeds."""
    salt = random.random()
    results = {}

    def passes(*probe):
        if probe not in results:
            results[probe] = Random(f"{salt} {probe}").random() >= failure_rate
        return results[probe]

    return passes


def compare(seed):
    """Compares the names of one export, and counts them."""
    random = Random(seed)
    bigip = random_bigip(random)
    text = Writer(*(random.random() < 0.5 for _ in range(4))).text(bigip)
    result = imported("f5", {"bigip_gtm.conf": text}, ["example.com"])
    assert "not converted" not in result.messages, f"seed {seed}: {result.messages}"
    counts = Counter()
    for wide_ip in bigip.wide_ips:
        is_listed = wide_ip.name in result.differences
        counts["listed" if is_listed else "compared"] += 1
        if is_listed:
            continue
        for failure_rate in FAILURE_RATES:
            passes = health(random, failure_rate)

            def is_up(endpoint, port, monitor, passes=passes):
                return passes(monitor.name.rpartition("-")[0], endpoint, port)

            is_by_line = wide_ip.mode == "topology" and failure_rate == 0
            for client in CLIENTS if is_by_line else random.sample(CLIENTS, CLIENTS_PER_STATE):
                name = random.choice([wide_ip.name, *wide_ip.aliases])
                theirs = Query(bigip, client, passes).answers(wide_ip)
                ours = result.answers(name, wide_ip.type.upper(), client.lines, client.ip, is_up)
                assert same_answers(ours, theirs), f"seed {seed}, {name}, {client}: {ours}, but BIG-IP has {theirs}"
    return counts


@pytest.mark.slow
@pytest.mark.parametrize(
    "seeds", [pytest.param(range(40), id="quick"), pytest.param(range(40, 1040), id="1000", marks=LONG_RUN)]
)
def test_names_that_are_not_listed_get_the_answers_of_bigip(seeds):
    counts = sum(map(compare, seeds), Counter())
    assert counts["compared"] > counts["listed"], counts
