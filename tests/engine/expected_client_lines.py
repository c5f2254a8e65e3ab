"""The expected lines of a client, found by a search through all networks, without tables, classes, views and plans."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import ip_network

from trunkline.lines.layer import Facts

WIDER: Mapping[str, tuple[str, ...]] = {
    "cn_telecom_guangdong": ("cn_telecom_huanan", "telecom"),
    "cn_telecom_beijing": ("cn_telecom_huabei", "telecom"),
    "cn_edu_guangdong": ("edu",),
    "cn_edu_beijing": ("edu",),
    "cn_region_guangdong": ("cn_region_huanan", "internal"),
    "cn_region_beijing": ("cn_region_huabei", "internal"),
    "os_asia_jp": ("os_asia", "oversea"),
    "os_asia_hk": ("os_asia", "oversea"),
    "os_euro_de": ("os_euro", "oversea"),
    "google": ("search",),
    "aliyun_r_cn-beijing": ("aliyun",),
    "cn_telecom_huanan": ("telecom",),
    "cn_telecom_huabei": ("telecom",),
    "cn_region_huanan": ("internal",),
    "cn_region_huabei": ("internal",),
    "os_asia": ("oversea",),
    "os_euro": ("oversea",),
}
"""The wider lines of those that the worlds hold, nearest first; `default` is above all."""

PROVINCES = {"GD": "guangdong", "BJ": "beijing"}
COUNTRIES = {"JP": "os_asia_jp", "HK": "os_asia_hk", "DE": "os_euro_de"}
ABROAD = "oversea"
NOBODY = "-"
FIELDS = ("carrier", "province", "country", "cloud", "search")


@dataclass(frozen=True, slots=True)
class Network:
    """Addresses of one family (32 or 128 bits), from the first to the last."""

    bits: int
    first: int
    last: int

    def holds(self, bits: int, address: int) -> bool:
        return self.bits == bits and self.first <= address <= self.last

    @property
    def size(self) -> int:
        return self.last - self.first


Rows = Sequence[tuple[Network, Facts]]

PRIVATE = [
    Network(network.max_prefixlen, int(network[0]), int(network[-1]))
    for family in (
        ("10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16"),
        ("::1/128", "fc00::/7", "fe80::/10"),
    )
    for network in map(ip_network, family)
]
"""Addresses that clients have inside their own network."""


@dataclass(frozen=True)
class ClientNetworks:
    """Networks with their facts: sources from the lowest to the highest, special networks, and custom lines."""

    sources: Sequence[Rows]
    special: Sequence[Network]
    own: Mapping[str, Sequence[Network]]

    def lines(self, bits: int, address: int) -> tuple[str, ...]:
        """Every line that matches, best first: own lines, search engines, clouds, carriers, regions, `default`."""
        narrowest = [*self._own(bits, address), *_lines_of(self._facts(bits, address))]
        found = [line for narrow_line in narrowest for line in (narrow_line, *WIDER.get(narrow_line, ()))]
        return (*dict.fromkeys(found), "default")

    def ignored(self, bits: int, address: int) -> bool:
        """Whether the sender is answered instead if this is in a client subnet."""
        private = any(network.holds(bits, address) for network in PRIVATE)
        return private and self.lines(bits, address) == ("default",)

    def borders(self, bits: int) -> list[int]:
        """The first address of every range of equal facts."""
        named = [network for rows in self.sources for network, _ in rows]
        networks = [
            *PRIVATE,
            *named,
            *self.special,
            *(network for networks in self.own.values() for network in networks),
        ]
        same_family = [network for network in networks if network.bits == bits]
        edges = {0, *(network.first for network in same_family), *(network.last + 1 for network in same_family)}
        return sorted(edge for edge in edges if edge < 1 << bits)

    def _own(self, bits: int, address: int) -> list[str]:
        """The longest prefix first, then by code."""
        holding = [
            (network.size, code)
            for code, networks in self.own.items()
            for network in networks
            if network.holds(bits, address)
        ]
        return [code for _, code in sorted(holding)]

    def _facts(self, bits: int, address: int) -> Facts:
        """For each field the highest source that has a value; of a source the narrowest row with the address, of equal
        ones the last."""
        if any(network.holds(bits, address) for network in self.special):
            return Facts()
        matches = [row for row in (_narrowest(rows, bits, address) for rows in reversed(self.sources)) if row]
        return Facts(
            **{field: next(filter(None, (getattr(match, field) for match in matches)), "") for field in FIELDS}
        )


def _narrowest(rows: Rows, bits: int, address: int) -> Facts | None:
    holding = [(-network.size, number) for number, (network, _) in enumerate(rows) if network.holds(bits, address)]
    return rows[max(holding)[1]][1] if holding else None


def _lines_of(known: Facts) -> Iterator[str]:
    """The narrowest line of each kind."""
    province = PROVINCES.get(known.province, "") if known.country == "CN" else ""
    yield from filter(None, (known.search, known.cloud))
    if known.carrier not in ("", NOBODY, ABROAD):
        yield f"cn_{known.carrier}_{province}" if province else known.carrier
    if known.carrier == ABROAD and known.country in ("", "CN"):
        yield ABROAD
    elif known.country == "CN":
        yield f"cn_region_{province}" if province else "internal"
    elif known.country:
        yield COUNTRIES[known.country]
