"""The subnets with which hosts are looked up. `make measure BENCH=cdn-lines` compares them with other databases."""

from trunkline.lines.embedded import with_provinces
from trunkline.lines.lookup_subnets import RESOLVED_LINES, lookup_subnets


def test_each_line_for_which_all_hosts_are_resolved_has_a_subnet_on_it():
    table = with_provinces()
    addresses = {line: lookup_subnets()[line].partition("/")[0] for line in RESOLVED_LINES}
    assert [line for line, address in addresses.items() if line not in table.find(address).lines] == []
