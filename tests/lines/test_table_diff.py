"""The clients whose lines change with another line table."""

from collections import Counter
from ipaddress import ip_network
from itertools import pairwise

from hypothesis import given, settings
from hypothesis import strategies as st
from pydantic import TypeAdapter

from tests.support.line_table import table
from trunkline.lines.catalogue import chain
from trunkline.lines.ranges import differing_ranges, pairwise_ranges
from trunkline.lines.table import LineTable
from trunkline.lines.table_diff import LineChange, LineTableDiff, LineTotals, diff_tables, limited_to

JSON = TypeAdapter(LineTableDiff)

unhurried = settings(deadline=None, derandomize=True)

WHOLE_V6 = 1 << 48
"""Networks of 48 bits in all of IPv6."""

NETWORKS = [
    *("0.0.0.0/0", "10.0.0.0/8", "10.0.0.0/30", "10.0.0.3", "255.255.255.255"),
    *("::/0", "2001:db8::/32", "2001:db8::/48", "ffff:ffff:ffff::/48"),
]
TABLES = st.dictionaries(
    st.sampled_from(NETWORKS), st.sampled_from([("telecom",), ("cn_telecom_guangdong",), ("unicom", "internal")])
).map(table)


def brute_force(before: LineTable, after: LineTable) -> dict[str, Counter[tuple[tuple[str, ...], ...]]]:
    """The addresses (IPv4) and /48s (IPv6) of each change, by a lookup between any two borders of NETWORKS."""
    sizes: dict[str, Counter[tuple[tuple[str, ...], ...]]] = {"v4": Counter(), "v6": Counter()}
    for family, bits, whole in (("v4", 32, 1), ("v6", 128, 1 << 80)):
        cuts = {0, 1 << bits}
        for network in map(ip_network, NETWORKS):
            if network.max_prefixlen == bits:
                cuts |= {int(network.network_address), int(network.broadcast_address) + 1}
        edges = sorted(cuts)
        for first, end in pairwise(edges):
            client = str(ip_network((first, bits)).network_address)
            sizes[family][before.find(client).lines, after.find(client).lines] += (end - first) // whole
    return sizes


@unhurried
@given(TABLES, TABLES)
def test_every_address_with_other_lines_is_in_one_change(before: LineTable, after: LineTable) -> None:
    diff = diff_tables(before, after)
    expected = brute_force(before, after)
    for family in ("v4", "v6"):
        moved = {
            (change.before, change.after): getattr(change, family) for change in diff.changes if getattr(change, family)
        }
        assert moved == {lines: size for lines, size in expected[family].items() if lines[0] != lines[1]}
        known = (size for lines, size in expected[family].items() if lines != (("default",), ("default",)))
        assert getattr(diff, family) == sum(known)


@unhurried
@given(TABLES, TABLES, st.integers(1, 5))
def test_differing_ranges_are_complete(before: LineTable, after: LineTable, stretch: int) -> None:
    for half, other in zip(before.client_classes.halves, after.client_classes.halves, strict=True):
        whole = Counter[tuple[int, int]]()
        differing = Counter[tuple[int, int]]()
        alike = half.sizes(len(before.classes))
        for _, size, was, now in pairwise_ranges(half, other):
            whole[was, now] += size
        for _, size, was, now in differing_ranges(half, other, stretch):
            differing[was, now] += size
            alike[was] -= size
        assert whole == differing + Counter({(number, number): size for number, size in enumerate(alike)})
        assert [*differing_ranges(half, half, stretch)] == []


@unhurried
@given(TABLES, TABLES)
def test_a_diff_survives_json(before: LineTable, after: LineTable) -> None:
    diff = diff_tables(before, after)
    assert JSON.validate_json(JSON.dump_json(diff)) == diff


def test_equal_tables_have_no_differences() -> None:
    line_table = table({"10.0.0.0/8": ["telecom"], "2001:db8::/32": ["telecom"]})
    diff = diff_tables(line_table, line_table)
    assert (diff.changes, diff.v4, diff.v6, diff.share()) == ((), 1 << 24, 1 << 16, (0.0, 0.0))


def test_totals_of_a_line_count_only_real_changes() -> None:
    before = table({"10.0.0.0/8": ["telecom"], "11.0.0.0/8": ["unicom"]})
    after = table({"10.0.0.0/8": ["cn_telecom_guangdong"], "11.0.0.0/9": ["unicom"], "2001:db8::/32": ["unicom"]})
    diff = diff_tables(before, after)
    assert diff.changes[0] == LineChange(chain("telecom"), chain("cn_telecom_guangdong"), 1 << 24, 0)
    assert diff.by_line() == {
        "cn_telecom_guangdong": LineTotals(gained_v4=1 << 24),
        "cn_telecom_huanan": LineTotals(gained_v4=1 << 24),
        "unicom": LineTotals(lost_v4=1 << 23, gained_v6=1 << 16),
    }
    assert diff.share() == (0.75, 1.0)


def test_numbers_of_classes_do_not_matter() -> None:
    before = table({"10.0.0.0/8": ["telecom"], "11.0.0.0/8": ["unicom"]})
    after = table({"11.0.0.0/8": ["unicom"], "12.0.0.0/8": ["mobile"], "10.0.0.0/8": ["telecom"]})
    assert diff_tables(before, after).changes == (LineChange(("default",), chain("mobile"), 1 << 24, 0),)


def test_changes_are_sorted_by_size() -> None:
    after = table({"10.0.0.0/30": ["telecom"], "11.0.0.0/8": ["unicom"], "::/0": ["mobile"]})
    assert [(change.after[0], change.v4, change.v6) for change in diff_tables(table({}), after).changes] == [
        ("unicom", 1 << 24, 0), ("telecom", 4, 0), ("mobile", 0, WHOLE_V6),
    ]  # fmt: skip


def test_limiting_a_diff_to_some_lines_keeps_their_totals() -> None:
    before = table({"10.0.0.0/9": ["cn_telecom_guangdong"], "10.128.0.0/9": ["cn_telecom_hunan"]})
    diff = diff_tables(before, table({"10.0.0.0/8": ["unicom"]}))
    seen = limited_to(diff, {"telecom", "unicom"})
    assert seen.changes == (LineChange(("telecom",), ("unicom",), 1 << 24, 0),)
    assert (seen.by_line(), seen.share()) == (diff.by_line(), diff.share())
    assert JSON.validate_json(JSON.dump_json(seen)) == seen
