"""Plain lists of networks. Either all networks belong to one line, or each network is followed by a line code.

In this module, a "line" is a set of clients such as `telecom`. A line of the file is called its `text`, or a row.
"""

import csv
import re
from collections.abc import Iterator, Mapping
from difflib import get_close_matches
from functools import cache, lru_cache
from itertools import chain
from pathlib import Path
from unicodedata import normalize

from trunkline.documents.line_names import line_named
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.format import Format, ImportOptions, Progress
from trunkline.line_tables.formats.list_syntax import NAMED_LIST, ListSyntax, is_network, is_skipped
from trunkline.line_tables.formats.names import province_code
from trunkline.line_tables.formats.text import (
    HostBits,
    first_line,
    parse_masked,
    parse_network,
    parse_range,
    printable,
    read_lines,
    sample,
)
from trunkline.lines.catalogue import (
    CARRIERS_WITH_AREAS,
    CARRIERS_WITH_PROVINCES,
    DEFAULT,
    US_WEST,
    Category,
    canonical,
    catalogue,
    country_line,
    find_line,
    read_rows,
    states,
)
from trunkline.lines.layer import NO_FACTS, Facts, Row
from trunkline.lines.western_us import WEST
from trunkline.reasons.reason import Reason, reason_of

_DIGIT_OR_DOUBLE_COLON = re.compile(r"(?<![vV])\d|::")
"""Every network contains a digit or `::`. The header of a table has neither, except in a word such as IPv4."""
_LIKE_NETWORK = re.compile(r"\d\.\d+\.\d|[0-9a-fA-F]:.*:|::")
_MASK = re.compile(r"(255|0)(\.\d{1,3}){3}")
_PREFIX_OR_RANGE_MARK = re.compile("[/-]")
_MEMBERSHIP_FLAGS = ("1", "yes", "on", "true")
"""Values that may follow a network in place of a line code, and say only that the network is in the list."""

_REMARK_HEADING = re.compile(r"(remark|comment|note|description|desc|memo)s?|备注|说明|描述|注释", re.IGNORECASE)
_DELIMITERS = "\t,;|"
_MAX_SKIPPED_EXAMPLES = 5


def read_cidr(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """Reads prefixes, addresses and ranges `first-last`, each with an optional line code. `#` begins a comment."""
    try:
        default_facts = facts_of_line(options.line) if options.line else NO_FACTS
    except ValueError as error:
        raise LayerRefused(path.name, reason_of(error)) from error
    head, _ = sample(path)
    parser = _RowParser(default_facts, _Header(head))
    yield from chain.from_iterable(read_lines(path, options, progress, parser.parse))
    options.notices.extend(parser.notices())


def looks_like_cidr(head: bytes, tail: bytes) -> bool:
    """Whether a file looks like a list of networks.

    The first row that has a network decides. That row must hold nothing but networks (valid or not) and one line code.
    """
    first_row = first_line(head, lambda text: _LIKE_NETWORK.search(text) and not is_skipped(text))
    text, _ = _Header(head).split(first_row)
    try:
        words, _ = _without_remark(_with_code_last(ListSyntax().words(text)))
    except ValueError:  # the row excludes a network; `read_cidr` reports that
        return True
    # In a row of two words, the second may be any code, such as that of a country.
    ends_with_code = len(words) == 2 or (words and find_line(words[-1]))
    if ends_with_code:
        words.pop()
    if not words or not is_network(words[0]):
        return False
    # Rows of the other formats begin with a plain address, so a prefix is enough to identify this format.
    starts_with_prefix = "/" in words[0]
    return starts_with_prefix or all(map(is_network, words))


def _with_code_last(words: list[str]) -> list[str]:
    """Moves the line code to the end: in some tables it comes before its networks."""
    if len(words) < 2:
        return words
    first, *others = words
    if not is_network(first) and find_line(first):
        return [*others, first]
    return words


def _without_remark(words: list[str]) -> tuple[list[str], list[str]]:
    """Splits a row after the line code that follows its networks.

    What follows is no remark if it has a network or a line, as in `telecom guangdong`. It then stays in the row.
    """
    if len(words) < 3:
        return words, []
    position = next((index for index, word in enumerate(words) if not is_network(word)), 0)
    remark = words[position + 1 :]
    follows_code = position > 0 and find_line(words[position])
    if follows_code and not any(
        _LIKE_NETWORK.search(word) or find_line(word) or province_code(word) for word in remark
    ):
        return words[: position + 1], remark
    return words, []


class _Header:
    """The header row of a table. Its `text` is empty if the first row has a network or is a statement."""

    def __init__(self, head: bytes) -> None:
        text = first_line(head)
        is_header = not _DIGIT_OR_DOUBLE_COLON.search(text) and not NAMED_LIST.match(text) and not is_skipped(text)
        self.text = text if is_header else ""
        plain_text = normalize("NFKC", self.text)
        self._delimiter = max(_DELIMITERS, key=plain_text.count)
        headings = [heading.strip('" ') for heading in plain_text.split(self._delimiter)]
        self._last_column = len(headings) - 1
        self._remark_columns = {index for index, heading in enumerate(headings) if _REMARK_HEADING.fullmatch(heading)}

    def split(self, text: str) -> tuple[str, str]:
        """A row without its columns of remarks, and the remarks. Surplus cells count as part of the last column."""
        if not self._remark_columns or text.lstrip().startswith(("#", "//")):
            return text, ""
        (cells,) = csv.reader([normalize("NFKC", text)], delimiter=self._delimiter, skipinitialspace=True)
        data_cells: list[str] = []
        remarks: list[str] = []
        for index, cell in enumerate(cells):
            is_remark = min(index, self._last_column) in self._remark_columns
            (remarks if is_remark else data_cells).append(cell)
        return " ".join(data_cells), " ".join(remarks).strip()


def _is_prefix_length(words: list[str], length: str) -> bool:
    """Whether the number after a single address is its prefix length.

    The number can also be a flag such as 1, so it counts as a length only if the network has no host bits set.
    """
    if len(words) != 1:
        return False
    try:
        parse_network(f"{words[0]}/{length}")
    except ValueError:
        return False
    return True


class _RowParser:
    """Parses the rows of one file. It counts the rows that it guessed or skipped, for `notices`."""

    def __init__(self, default_facts: Facts, header: _Header) -> None:
        self._default_facts = default_facts
        self._header = header
        self._syntax = ListSyntax(self._skip)
        self._skipped_count = 0
        self._skipped_examples: dict[str, None] = {}
        self._host_bits_count = 0
        self._host_bits_example = ""
        self._range_count = 0

    def parse(self, text: str) -> list[Row]:
        """The networks in one row, each with the carrier, province and country that the row's line code stands for."""
        if text.strip() == self._header.text:
            return []
        text, remark = self._header.split(text)
        words, remark_words = _without_remark(_with_code_last(self._syntax.words(text)))
        if remark or remark_words:
            self._skip(remark or " ".join(remark_words))
        if not words:
            return []
        code = ""
        if len(words) > 1 and not is_network(words[-1]):
            code = words.pop()
        if not all(map(is_network, words[1:])):
            raise ValueError(Reason("import_extra_words"))
        if code.isdecimal() and _is_prefix_length(words, code):
            words = [f"{words[0]}/{code}"]
            code = ""
        networks = self._networks(words)
        is_flag = code in _MEMBERSHIP_FLAGS and self._default_facts is not NO_FACTS
        facts = facts_of_line(code) if code and not is_flag else self._default_facts
        if facts is NO_FACTS:
            raise ValueError(Reason("import_no_line_code"))
        return [(*network, facts) for network in networks]

    def notices(self) -> list[str]:
        """Remarks for the operator: which kinds of rows were ambiguous, and how they were read."""
        notices = []
        if self._host_bits_count:
            count = "1 network has" if self._host_bits_count == 1 else f"{self._host_bits_count:,} networks have"
            notices.append(f"{count} host bits set, such as {self._host_bits_example}: the whole network was imported")
        if self._range_count:
            count = "1 row has" if self._range_count == 1 else f"{self._range_count:,} rows have"
            notices.append(f"{count} two addresses: everything from the first to the last one was imported")
        if self._skipped_count:
            count = "1 text that is" if self._skipped_count == 1 else f"{self._skipped_count:,} texts that are"
            examples = ", ".join(f"`{example}`" for example in self._skipped_examples)
            notices.append(f"skipped {count} not among the list's networks, such as {examples}")
        return notices

    def _skip(self, text: str) -> None:
        self._skipped_count += 1
        if len(self._skipped_examples) < _MAX_SKIPPED_EXAMPLES:
            self._skipped_examples[printable(text)] = None

    def _networks(self, words: list[str]) -> list[tuple[int, int, int]]:
        """The networks in the words of a row, each as (32 or 128 bits, first address, last address)."""
        if len(words) == 2:
            first, second = words
            if _MASK.fullmatch(second):
                return [parse_masked(first, second)]
            are_addresses = not _PREFIX_OR_RANGE_MARK.search(first + second)
            is_one_family = (":" in first) == (":" in second)
            if are_addresses and is_one_family:
                return [self._first_and_last(first, second)]
        return [self._network(word) for word in words]

    def _first_and_last(self, first: str, last: str) -> tuple[int, int, int]:
        """The range between two addresses in one row.

        The addresses could also mean two single servers. They count as a range if they enclose whole networks (/24,
        or /64 for IPv6), if an earlier row had a range, or if no address lies between them.
        """
        address_bits, low, high = parse_range(first, last)
        host_bits = 8 if address_bits == 32 else 64
        host_mask = (1 << host_bits) - 1
        is_whole_networks = (low & host_mask) == 0 and (high & host_mask) == host_mask
        earlier_row_had_range = self._range_count > 0
        are_adjacent = high - low <= 1
        if not (is_whole_networks or earlier_row_had_range or are_adjacent):
            raise ValueError(Reason("import_two_addresses"))
        self._range_count += 1
        return address_bits, low, high

    def _network(self, text: str) -> tuple[int, int, int]:
        first, dash, last = text.partition("-")
        if dash:
            return parse_range(first, last)
        address, _, mask = text.partition("/")
        if "." in mask:
            return parse_masked(address, mask)
        try:
            return parse_network(text)
        except HostBits as error:
            self._host_bits_count += 1
            self._host_bits_example = self._host_bits_example or text
            return error.network


@lru_cache(maxsize=1 << 12)
def facts_of_line(code: str) -> Facts:
    """The facts that a line code or alias stands for: cn_telecom_guangdong means China Telecom, Guangdong and China.

    Raises ValueError with a remedy for unknown lines, for `default`, and for lines that combine provinces or countries
    (cn_telecom_huanan, os_asia), because a network is in a single province or country.
    """
    facts = _facts_by_line().get(line_named(code) or canonical(code))
    if facts:
        return facts
    line = find_line(code)
    if line is None:
        code = printable(code)
        similar_codes = get_close_matches(code.lower(), _facts_by_line(), n=1)
        guess = similar_codes[0] if similar_codes else None
        raise ValueError(Reason("import_line_unknown", name=code, close=guess))
    if code == DEFAULT:
        raise ValueError(Reason("import_default_line"))
    example = next(child.code for child in catalogue().values() if child.parent == line.code)
    raise ValueError(Reason("import_line_too_wide", name=code, example=example))


@cache
def _facts_by_line() -> Mapping[str, Facts]:
    """The facts of each line that a network can be imported into, by code."""
    facts = {}
    for code, line in catalogue().items():
        match line.category:
            case Category.ISP if line.parent == DEFAULT:
                facts[code] = Facts(carrier=code, evidence=code)
            case Category.CLOUD:
                facts[code] = Facts(cloud=code, evidence=code)
            case Category.SEARCH:
                facts[code] = Facts(search=code, evidence=code)
    for row in read_rows("provinces.csv"):
        for code_part in (*CARRIERS_WITH_AREAS, *CARRIERS_WITH_PROVINCES):
            carrier = "" if code_part == "region" else code_part  # the lines cn_region_… are for any carrier
            code = f"cn_{code_part}_{row['code']}"
            facts[code] = Facts(carrier, row["iso"], "CN", evidence=code)
    countries = [row["iso"] for row in read_rows("continents.csv")]
    for iso in ("CN", *countries):
        code = country_line(iso)
        facts[code] = Facts(country=iso, evidence=code)
    facts[US_WEST] = Facts(province=WEST, country="US", evidence=US_WEST)
    for iso, state in states().items():
        facts[state.line] = Facts(province=iso, country=state.country, evidence=state.line)
    return facts


FORMAT = Format("cidr", "networks of one line, or each with a line's code", looks_like_cidr, read_cidr)
