"""How much the line table knows about the provinces of the carriers' addresses.

The argument `sizes` has the size of each line, in IPv4 addresses or in IPv6 /48 networks.
"""

from collections import Counter
from collections.abc import Mapping
from functools import cache

from trunkline.lines.catalogue import LARGE_CARRIERS, catalogue

MIN_WEIGHT = 0.005
"""The least part of a carrier's addresses without a province that is assumed to be in any one province. Otherwise a
province that the table hardly knows for any carrier would seem small, and its lines complete."""


def carrier_shares(sizes: Mapping[str, int]) -> Mapping[str, float]:
    """For each carrier with addresses and with lines for provinces: the share (0 to 1) whose province is known."""
    with_province = _with_province(sizes)
    return {carrier: size / sizes[carrier] for carrier, size in with_province.items() if sizes.get(carrier)}


def known_shares(sizes: Mapping[str, int]) -> Mapping[str, float]:
    """For each line within a carrier, such as Telecom in Guangdong: the share of that carrier in `carrier_shares`."""
    shares = carrier_shares(sizes)
    return {code: shares[carrier] for code, (carrier, _) in _carrier_and_place().items() if carrier in shares}


def estimated_shares(sizes: Mapping[str, int]) -> Mapping[str, float]:
    """For each area and province of the large carriers: the estimated share (0 to 1) of its addresses on its line.

    The missing addresses are among those of the carrier that have no province. They are assumed to be spread over the
    country like the addresses of all large carriers that have one.
    """
    with_province = _with_province(sizes)
    total = sum(with_province[carrier] for carrier in LARGE_CARRIERS) or 1
    shares = {}
    for code, (carrier, place) in _carrier_and_place().items():
        if carrier not in LARGE_CARRIERS:
            continue
        size_of_place = sum(sizes.get(f"cn_{other}_{place}", 0) for other in LARGE_CARRIERS)
        weight = max(size_of_place / total, MIN_WEIGHT)
        missing = weight * (sizes.get(carrier, 0) - with_province[carrier])
        size = sizes.get(code, 0)
        shares[code] = size / (size + missing) if size else 0.0
    return shares


def _with_province(sizes: Mapping[str, int]) -> Counter[str]:
    """For each carrier, the total size of its lines for provinces."""
    parents = {line.parent for line in catalogue().values()}
    totals: Counter[str] = Counter()
    for code, (carrier, _) in _carrier_and_place().items():
        is_province = code not in parents
        if is_province:
            totals[carrier] += sizes.get(code, 0)
    return totals


@cache
def _carrier_and_place() -> Mapping[str, tuple[str, str]]:
    """The parts of each code such as cn_telecom_guangdong."""
    parts = (code.split("_", 2) for code in catalogue() if code.startswith("cn_"))
    return {f"cn_{carrier}_{place}": (carrier, place) for _, carrier, place in parts}
