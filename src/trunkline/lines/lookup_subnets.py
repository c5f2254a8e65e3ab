"""The client subnets with which a node asks a CDN on behalf of the users on a line.

A CDN places a subnet with its own database, so the subnet must be one that every database knows. The subnets in
`data/lookup_subnets.csv` are in the access networks of large cities, and ip2region and qqwry agree on each of them;
`make measure BENCH=cdn-lines` checks that.
"""

from collections.abc import Mapping
from functools import cache

from trunkline.lines.catalogue import AREAS, LARGE_CARRIERS, read_rows

_AREAS_OF_CARRIERS = [f"cn_{carrier}_{area}" for carrier in LARGE_CARRIERS for area in AREAS]
_CONTINENTS = ["os_africa", "os_asia", "os_euro", "os_namerica", "os_oceanica", "os_samerica"]

RESOLVED_LINES = frozenset({*LARGE_CARRIERS, *_AREAS_OF_CARRIERS, "oversea", *_CONTINENTS})
"""Every host is resolved for these lines."""

_PROVINCE_FOR_AREA = {
    "dongbei": "liaoning",
    "huabei": "beijing",
    "huadong": "jiangsu",
    "huanan": "guangdong",
    "huazhong": "henan",
    "xibei": "shaanxi",
    "xinan": "sichuan",
}

_CENTRAL_PROVINCE = "henan"
"""It stands for the users of a carrier whose area is unknown."""


@cache
def lookup_subnets() -> Mapping[str, str]:
    """The subnet of each line for which one is chosen."""
    subnets = {row["line"]: row["subnet"] for row in read_rows("lookup_subnets.csv")}
    for carrier in LARGE_CARRIERS:
        subnets[carrier] = subnets[f"cn_{carrier}_{_CENTRAL_PROVINCE}"]
        for area, province in _PROVINCE_FOR_AREA.items():
            subnets[f"cn_{carrier}_{area}"] = subnets[f"cn_{carrier}_{province}"]
    # A region has users of all carriers. China Telecom, the carrier with the most addresses, stands for them.
    regions = {
        line.replace("telecom", "region"): subnet for line, subnet in subnets.items() if line.startswith("cn_telecom_")
    }
    return {**subnets, **regions, "internal": subnets["telecom"], "oversea": subnets["os_asia"]}
