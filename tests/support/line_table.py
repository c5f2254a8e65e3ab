"""Small line tables for tests."""

from array import array
from collections.abc import Mapping, Sequence
from itertools import groupby
from operator import itemgetter

from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.lines.networks import parse_network
from trunkline.lines.ranges import ClientClasses, Labels, flatten, ranges_of
from trunkline.lines.table import LineTable


def table(ranges: Mapping[str, Sequence[str]], *, version: str = "by hand") -> LineTable:
    """Builds a table from CIDR prefix → its narrowest lines in order of precedence; wider lines are added.

    For nested prefixes only the longest one counts. Other addresses match only `default`.
    """
    networks = [(*parse_network(cidr), cidr) for cidr in ranges]
    numbers: dict[Labels, int] = {(DEFAULT,): 0}
    halves = []
    for bits in (32, 128):
        starts = {0: 0}
        for span in flatten((first, last, cidr) for family, first, last, cidr in networks if family == bits):
            lines = chain(*ranges[span.labels[0]])
            starts[span.first] = numbers.setdefault(lines, len(numbers))
            starts[span.last + 1] = 0
        starts.pop(1 << bits, None)
        joined = dict(next(run) for _, run in groupby(starts.items(), key=itemgetter(1)))
        halves.append(ranges_of(bits, joined, array("H", joined.values())))
    return LineTable(ClientClasses(len(numbers), *halves), tuple(numbers), version)
