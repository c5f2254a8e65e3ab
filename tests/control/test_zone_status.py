"""The number of access domains of each zone."""

from tests.support.given import config, domain, zone
from trunkline.control.status import domains_by_zone


def test_an_access_domain_counts_for_the_closest_zone_above_it() -> None:
    names = (
        "example.com",
        "www.example.com",
        "a.www.example.com",
        "b.example.com",
        "x.b.example.com",
        r"x\\.y.example.com",
    )
    present = config(zone("example.com"), zone("b.example.com"), *(domain(name, enabled=False) for name in names))
    assert domains_by_zone(present) == {"example.com": 4, "b.example.com": 2}
    after = present.changed([domain("new.b.example.com", enabled=False)], [], 2)
    assert domains_by_zone(after)["b.example.com"] == 3
