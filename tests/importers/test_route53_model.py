"""For random exports, clients and dead servers, every name that is not listed gets the answers of Route 53's model."""

from functools import cache, partial
from random import Random

import pytest

from tests.importers.imported import imported, same_answers
from tests.importers.models.route53 import Client, Route53, plain
from tests.importers.models.route53_exports import RandomExport
from tests.support.marks import LONG_RUN
from trunkline.documents.monitors.status_codes import is_listed

PLACES = {
    ("os_euro_de",): ("DE", "EU"),
    ("os_euro_fr",): ("FR", "EU"),
    ("os_asia_tr",): ("TR", "EU"),
    ("os_asia_cy",): ("CY", "EU"),
    ("os_asia_tl",): ("TL", "OC"),
    ("os_asia_jp",): ("JP", "AS"),
    ("os_asia_in",): ("IN", "AS"),
    ("cn_telecom_guangdong", "cn_region_guangdong"): ("CN", "AS"),
    ("os_namerica_us",): ("US", "NA"),
    ("os_namerica_ca",): ("CA", "NA"),
    ("os_oceanica_au",): ("AU", "OC"),
    ("os_samerica_br",): ("BR", "SA"),
    (): ("", ""),
}
"""The lines of a client, and its country and continent in Route 53's developer guide."""

IPS = ("198.51.100.1", "198.51.100.1", "10.1.2.3", "10.1.9.1", "10.1.200.1", "10.2.0.1", "10.3.0.1", "2001:db8::1")
SHARES_OF_DEAD_SERVERS = (0, 0.25, 0.5, 0.75, 1)


def random_statuses(random, share_of_dead):
    """The HTTP status of each server, which stays the same. None is a server that accepts no connection."""

    @cache
    def status_of(endpoint, port):
        return random.choice([None, None, 404, 503] if random.random() < share_of_dead else [200, 302])

    return status_of


def is_up(status_of, endpoint, port, monitor):
    status = status_of(endpoint, port)
    return status is not None and (monitor.protocol == "tcp" or is_listed(status, monitor.status_codes))


def compare_with_model(seed):
    """The numbers of names that are not listed, and of all names."""
    export = RandomExport(seed)
    result = imported("route53", export.files())
    names = [plain(name) for name in export.names if plain(name) not in result.differences]
    random = Random(seed)
    for share_of_dead in SHARES_OF_DEAD_SERVERS:
        status_of = random_statuses(random, share_of_dead)
        model = Route53(export.record_sets, export.health_checks, export.collections, status_of)
        for name in names:
            for lines in random.sample(list(PLACES), 2):
                client = Client(random.choice(IPS), *PLACES[lines])
                theirs = model.answers(name, export.type, client)
                ours = result.answers(name, export.type, lines, client.ip, partial(is_up, status_of))
                assert same_answers(ours, theirs), (seed, name, client, share_of_dead, ours, theirs)
    return len(names), len(export.names)


@pytest.mark.slow
@pytest.mark.parametrize("seeds", [range(40), pytest.param(range(40, 1040), marks=LONG_RUN)], ids=str)
def test_names_that_are_not_listed_get_the_answers_of_route_53(seeds):
    unlisted_counts, name_counts = zip(*map(compare_with_model, seeds), strict=True)
    assert sum(unlisted_counts) > 0.7 * sum(name_counts)
