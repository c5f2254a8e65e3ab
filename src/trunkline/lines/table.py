"""The line table: finds the lines (carrier, region, cloud …) of a client address."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from trunkline.lines.catalogue import DEFAULT, states
from trunkline.lines.layer import Layer, Source
from trunkline.lines.networks import PRIVATE, IPAddress, parse_address, parse_network, to_address
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.lines.splice import CLASS_LIMIT, ClassNumbers, LineRange, line_ranges, splice
from trunkline.lines.unmatched import Unmatched, unmatched_lines


@dataclass(frozen=True, slots=True)
class Match:
    """The class of a client address, and its lines in order of precedence, with `default` at the end.

    `first` and `last` are the ends of the range around the address that has the same class.
    """

    client_class: int
    lines: tuple[str, ...]
    first: IPAddress
    last: IPAddress


@dataclass(frozen=True)
class LineTable:
    """All IPv4 and IPv6 addresses, grouped into classes. All addresses of a class match the same lines."""

    client_classes: ClientClasses
    """The class number of each address."""
    classes: tuple[tuple[str, ...], ...]
    """For each class number, its lines in order of precedence, ending with `default`. A class may have no addresses,
    and two classes may have the same lines."""
    version: str
    """A description of the data for operators."""
    sources: Mapping[str, Source] = field(default_factory=dict, compare=False, repr=False)
    """The source of each layer, by the name of the layer."""
    read_layers: Callable[[], tuple[Layer, ...]] = field(default=tuple, compare=False, repr=False)
    """A function that returns the layers. It is called when `layers` is first used."""

    @cached_property
    def layers(self) -> tuple[Layer, ...]:
        """The layers, the lowest first. They are read on demand: few nodes need them, and they take much memory."""
        return self.read_layers()

    def find(self, address: str | IPAddress) -> Match:
        """The lines of an address; raises ValueError for invalid text. IPv4-mapped IPv6 addresses count as IPv4."""
        parsed = parse_address(address)
        ranges = self.client_classes.v4 if parsed.version == 4 else self.client_classes.v6
        position = ranges.position(int(parsed))
        client_class = ranges.classes[position]
        first = ranges.first(position)
        last = ranges.last(position)
        lines = self.classes[client_class]
        return Match(client_class, lines, to_address(ranges.bits, first), to_address(ranges.bits, last))

    def with_custom_lines(self, networks_by_line: Mapping[str, Sequence[str]]) -> LineTable:
        """The table with custom lines (code → CIDR prefixes of either family), which take precedence.

        If an address matches several custom lines, the longest prefix comes first, and equally long prefixes are
        ordered by code. Raises DocumentError for an invalid prefix, and for the code of a built-in line.
        """
        return self.with_line_ranges(line_ranges(networks_by_line))

    def with_line_ranges(self, ranges: Sequence[LineRange]) -> LineTable:
        """The table with custom lines given as address ranges."""
        if not ranges:
            return self
        numbers = ClassNumbers(self.classes)
        v4, v6 = (splice(half, ranges, numbers) for half in self.client_classes.halves)
        clients = ClientClasses(len(numbers.classes), v4, v6, self.client_classes.private)
        return replace(self, client_classes=clients, classes=tuple(numbers.classes))

    def representatives(self, *, family: int = 4) -> Mapping[str, str]:
        """An example address for each line that is the best match of any address.

        The address is taken from the largest range with this line, preferring public addresses. Lines with larger
        ranges come first. `family` is 4 or 6.
        """
        ranges = self.client_classes.v4 if family == 4 else self.client_classes.v6
        best_lines = [lines[0] for lines in self.classes]
        ranks: dict[str, tuple[bool, int]] = {}
        positions: dict[str, int] = {}
        for position, (number, size) in enumerate(zip(ranges.classes, ranges.lengths(), strict=True)):
            line = best_lines[number]
            rank_to_beat = ranks.get(line, (False, 0))
            if (True, size) <= rank_to_beat:
                continue
            rank = _is_public(_example_in(ranges, position)), size
            if rank > rank_to_beat:
                ranks[line] = rank
                positions[line] = position
        largest_first = sorted(ranks, key=lambda line: (-ranks[line][1], positions[line]))
        return {line: str(_example_in(ranges, positions[line])) for line in largest_first}

    @cached_property
    def class_sizes(self) -> Sequence[int]:
        """The number of IPv4 addresses in each class."""
        return self.client_classes.v4.sizes(len(self.classes))

    @cached_property
    def matched(self) -> Mapping[str, int]:
        """The number of IPv4 addresses of each line. It is 0 for a line with only IPv6; empty lines are omitted."""
        v6_classes = set(self.client_classes.v6.classes)
        sizes: dict[str, int] = {}
        for number, (size, lines) in enumerate(zip(self.class_sizes, self.classes, strict=True)):
            if size or number in v6_classes:
                for line in lines:
                    sizes[line] = sizes.get(line, 0) + size
        return sizes

    @cached_property
    def unmatched(self) -> Unmatched:
        """Built-in lines with few addresses or none."""
        return unmatched_lines(self.matched)

    @cached_property
    def unknown_states(self) -> frozenset[str]:
        """The lines of the states that no class has."""
        return frozenset(state.line for state in states().values()).difference(*self.classes)


def _example_in(ranges: Ranges, position: int) -> IPAddress:
    """The second address of a range, or its only address. The first is avoided: it is usually the network address."""
    return to_address(ranges.bits, min(ranges.first(position) + 1, ranges.last(position)))


def _is_public(address: IPAddress) -> bool:
    return address.is_global and not address.is_multicast and not address.is_reserved


def separate_private(table: LineTable) -> LineTable:
    """The table with a separate class for private addresses that match only `default`.

    Custom lines are added later, so private addresses in a custom line do not keep this class. A table that already
    has the maximum number of classes is returned unchanged.
    """
    private_class = len(table.classes)
    if private_class == CLASS_LIMIT:
        return table
    default_only_classes = {number for number, lines in enumerate(table.classes) if lines == (DEFAULT,)}
    v4, v6 = (_with_private_class(half, default_only_classes, private_class) for half in table.client_classes.halves)
    clients = ClientClasses(private_class + 1, v4, v6, private_class)
    return replace(table, client_classes=clients, classes=(*table.classes, (DEFAULT,)))


def _with_private_class(ranges: Ranges, default_only_classes: Collection[int], private_class: int) -> Ranges:
    """Moves the private addresses that are in one of the `default_only_classes` to `private_class`.

    This assumes that private networks are not adjacent to each other, and are not at the end of the address space.
    """
    networks = sorted((first, last) for bits, first, last in map(parse_network, PRIVATE) if bits == ranges.bits)
    borders = (border for first, last in networks for border in (first, last + 1))
    result = ranges.cut(borders)
    for first, last in networks:
        for position in range(result.position(first), result.position(last) + 1):
            if result.classes[position] in default_only_classes:
                result.classes[position] = private_class
    return result
