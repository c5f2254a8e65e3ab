"""Plain lists of networks. All networks belong to one line, or each has its own line code."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from difflib import get_close_matches
from functools import cache, lru_cache
from itertools import chain
from pathlib import Path
from unicodedata import normalize

from trunkline.errors import LayerRefused
from trunkline.imports.format import Format, ImportOptions, Progress
from trunkline.imports.text import (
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
    DEFAULT,
    WITH_AREAS,
    WITH_PROVINCES,
    Category,
    canonical,
    catalogue,
    country_line,
    find_line,
    read_rows,
)
from trunkline.lines.layer import NO_FACTS, Facts, Row

_IN_NETWORK = re.compile(r"\d|::")
"""Occurs in every network, but not in the header of a table, such as `network,line`."""
_LIKE_NETWORK = re.compile(r"\d\.\d+\.\d|[0-9a-fA-F]:.*:|::")
_MASK = re.compile(r"(255|0)(\.\d{1,3}){3}")
_MORE_THAN_ADDRESS = re.compile("[/-]")
_FLAGS = ("1", "yes", "on", "true")
"""Values in a configuration that only say that the network is in the list."""


def read_cidr(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """Reads prefixes, addresses and ranges `first-last`, each with an optional line code. `#` begins a comment."""
    try:
        default = facts_of_line(options.line) if options.line else NO_FACTS
    except ValueError as error:
        raise LayerRefused(path.name, str(error)) from error
    rows = _Rows(default)
    header = _header(path)

    def read_line(line: str) -> list[Row]:
        if header and line.strip() == header:
            return []
        return rows.of_line(line)

    yield from chain.from_iterable(read_lines(path, progress, read_line))
    options.notices.extend(rows.notices())


def looks_like_cidr(head: bytes, tail: bytes) -> bool:
    """Whether the first line with a network has only networks, possibly invalid ones, and at most a line code."""
    line = first_line(head, _LIKE_NETWORK.search)
    try:
        words = _with_line_last(ListSyntax().words(line))
    except ValueError:  # an excluded network, which `read_cidr` reports
        return True
    if len(words) == 2 or (words and find_line(words[-1])):  # a second word may be another code, such as a country's
        words.pop()
    if not words or not is_network(words[0]):
        return False
    return "/" in words[0] or all(map(is_network, words))


def _with_line_last(words: list[str]) -> list[str]:
    """Moves the line code to the end: in some tables it comes before its networks."""
    if len(words) < 2:
        return words
    first, *others = words
    if not is_network(first) and find_line(first):
        return [*others, first]
    return words


def _header(path: Path) -> str | None:
    """The header of a table; None if the first line has a network or begins a list."""
    head, _ = sample(path)
    line = first_line(head)
    return None if _IN_NETWORK.search(line) or _NAMED_LIST.match(line) else line


def _is_prefix(words: list[str], length: str) -> bool:
    """Whether the number after a single address is its prefix length.

    The number can also be a flag, so it counts as a length only if the network has no host bits set.
    """
    try:
        parse_network(f"{words[0]}/{length}")
    except ValueError:
        return False
    return len(words) == 1


class _Rows:
    """Converts the lines of a file to rows, and counts what it had to interpret."""

    def __init__(self, default: Facts) -> None:
        self._default = default
        self._syntax = ListSyntax()
        self._host_bits_count = 0
        self._host_bits_example = ""
        self._range_count = 0

    def of_line(self, line: str) -> list[Row]:
        """The rows for one line of the file: its networks, with the facts of their line code."""
        words = _with_line_last(self._syntax.words(line))
        if not words:
            return []
        code = ""
        if len(words) > 1 and not is_network(words[-1]):
            code = words.pop()
        if not all(map(is_network, words[1:])):
            raise ValueError("expected only a network and a line code")
        if code.isdecimal() and _is_prefix(words, code):
            words = [f"{words[0]}/{code}"]
            code = ""
        networks = self._networks(words)
        is_flag = code in _FLAGS and self._default is not NO_FACTS
        facts = facts_of_line(code) if code and not is_flag else self._default
        if facts is NO_FACTS:
            raise ValueError("this network has no line code: set the line of the whole list (--line)")
        return [(*network, facts) for network in networks]

    def notices(self) -> list[str]:
        """Notices for the operator."""
        notices = []
        if self._host_bits_count:
            count = "1 network has" if self._host_bits_count == 1 else f"{self._host_bits_count:,} networks have"
            notices.append(f"{count} host bits set, such as {self._host_bits_example}: the whole network was imported")
        if self._range_count:
            count = "1 row has" if self._range_count == 1 else f"{self._range_count:,} rows have"
            notices.append(f"{count} two addresses: everything from the first to the last one was imported")
        return notices

    def _networks(self, words: list[str]) -> list[tuple[int, int, int]]:
        if len(words) == 2:
            first, second = words
            if _MASK.fullmatch(second):
                return [parse_masked(first, second)]
            are_addresses = not _MORE_THAN_ADDRESS.search(first + second)
            is_one_family = (":" in first) == (":" in second)
            if are_addresses and is_one_family:
                return [self._first_and_last(first, second)]
        return [self._network(word) for word in words]

    def _first_and_last(self, first: str, last: str) -> tuple[int, int, int]:
        """The range between two addresses in one row.

        The addresses could also be two servers. They count as a range if it consists of whole networks (/24, or /64
        for IPv6), or if an earlier row had a range.
        """
        bits, low, high = parse_range(first, last)
        host_bits = 8 if bits == 32 else 64
        host_mask = (1 << host_bits) - 1
        is_whole_networks = (low & host_mask) == 0 and (high & host_mask) == host_mask
        if high - low > 1 and not self._range_count and not is_whole_networks:
            raise ValueError("write first-last if this is a range, or else each address in a row of its own")
        self._range_count += 1
        return bits, low, high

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
    """The facts that a line stands for, by code or alias: cn_telecom_guangdong is China Telecom, Guangdong, China.

    Raises ValueError with a remedy for unknown lines, for `default`, and for lines that combine provinces or countries
    (cn_telecom_huanan, os_asia), because a network is in a single province or country.
    """
    facts = _facts_by_line().get(canonical(code))
    if facts:
        return facts
    line = find_line(code)
    if line is None:
        code = printable(code)
        close = get_close_matches(code.lower(), _facts_by_line(), n=1)
        guess = f"; did you mean {close[0]}?" if close else ""
        raise ValueError(
            f"{code} is not a built-in line (networks of a custom line belong in its configuration){guess}"
        )
    if code == DEFAULT:
        raise ValueError("default matches all clients: use another line")
    example = next(child.code for child in catalogue().values() if child.parent == line.code)
    raise ValueError(f"{code} combines narrower lines: use one of them, such as {example}, or create a custom line")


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
        for stem in (*WITH_AREAS, *WITH_PROVINCES):
            carrier = "" if stem == "region" else stem
            code = f"cn_{stem}_{row['code']}"
            facts[code] = Facts(carrier, row["iso"], "CN", evidence=code)
    countries = [row["iso"] for row in read_rows("continents.csv")]
    for iso in ("CN", *countries):
        code = country_line(iso)
        facts[code] = Facts(country=iso, evidence=code)
    return facts


_SEPARATORS = re.compile(r"""[\s,;|"'{}=\u3001\u3002]+""")  # the escapes are the Chinese comma and full stop
_COMMENT = re.compile(r"#|//|^\s*```|^\s*;|^\s*!(?!.*\d[.:])")  # a ! before an address excludes it, and is no comment
_BLOCK_COMMENT = re.compile(r"/\*.*?\*/")
_RANGE_DASH = re.compile(r"(?<=\S)\s+-\s+|\s*[~\u2013\u2014]\s*")  # " - ", a tilde, an en dash or an em dash
_BULLET = re.compile(r"^\s*-\s+")
_NETWORK = re.compile(r"[0-9a-fA-F]*[.:][0-9a-fA-F.:/-]*")

_NAMED_LIST = re.compile(
    r"""\s*(?:(?:ip\s+|ipv6\s+)?(?:acl|define|set|object-group\s+network|prefix-list|access-list(?:\s+standard)?
    |add(?!\s+\w+=))\s+|add\s.*\blist=)"?([\w.-]+)""",
    re.VERBOSE,
)
"""The name of a list in a statement of a name server, firewall or router."""

_FAMILY_SUFFIX = re.compile(r"[-_]?(?:ip)?v?(?<!\d)[46]$")
"""The end of a name by which lists of IPv4 and IPv6 networks differ."""

_STATEMENTS = {
    *("acl", "geo", "allow", "default", "ranges", "set_real_ip_from"),  # BIND, nginx, Squid
    *("add", "create", "table", "set", "define", "type", "typeof", "flags", "interval", "auto-merge", "elements"),
    *("ip", "ipv6", "/ip", "/ipv6", "access-list", "prefix-list", "permit"),  # Cisco, RouterOS
    *("object-group", "network-object", "network", "remark"),
    *("ip-cidr", "ip-cidr6", "payload:"),  # rules of proxies
}
"""The first words of statements. Of a line that begins with one, only the networks are used."""

_EXCLUDING = {
    *("deny", "drop", "reject", "del", "delete", "destroy"),  # actions
    *("no", "not", "!", "except", "exclude"),  # negations
    *("route", "via"),  # routing tables
}
"""Words in lines whose networks are not part of the list."""


class ListSyntax:
    """Extracts the networks from the lines of one file, which may be the configuration of another program."""

    def __init__(self) -> None:
        self._in_comment = False
        self._current_list = ""
        self._list_with_networks = ""

    def words(self, line: str) -> list[str]:
        """The networks in a line, with a code after them if there is one. Raises ValueError if they are excluded."""
        if not line.isascii():
            line = normalize("NFKC", line)
        line = self._without_blocks(line)
        line = _COMMENT.split(line, maxsplit=1)[0]
        if named := _NAMED_LIST.match(line):
            self._current_list = named[1]
        statement, brace, elements = line.rpartition("{")
        if brace:
            words = _words_of_statement(_words(statement)) + _words(elements)
        else:
            words = _words_of_statement(_words(line))
        if any(map(is_network, words)):
            self._refuse_another_list()
        return words

    def _refuse_another_list(self) -> None:
        """Raises ValueError for a second list with networks: such lists are usually of different carriers."""
        earlier = self._list_with_networks
        current = self._current_list
        if earlier and _FAMILY_SUFFIX.sub("", current) != _FAMILY_SUFFIX.sub("", earlier):
            raise ValueError(f"this file has several lists, {earlier} and {current}: import each from its own file")
        self._list_with_networks = current

    def _without_blocks(self, line: str) -> str:
        """The line without comments between /* and */. A comment may have begun in an earlier line."""
        if self._in_comment:
            _, end, line = line.partition("*/")
            self._in_comment = not end
        if "/*" not in line:
            return line
        line, begin, _ = _BLOCK_COMMENT.sub(" ", line).partition("/*")
        self._in_comment = bool(begin)
        return line


def is_network(word: str) -> bool:
    """Whether a word has the form of a network, an address or a range, possibly an invalid one."""
    return _NETWORK.fullmatch(word) is not None


def _words(text: str) -> list[str]:
    text = _BULLET.sub("", text)
    text = _RANGE_DASH.sub("-", text)
    text = text.replace("!", " ! ")
    words = [word.strip("[]()") for word in _SEPARATORS.split(text)]
    return [word for word in words if word]


def _words_of_statement(words: list[str]) -> list[str]:
    """Only the networks if the words are a statement; otherwise all words.

    A statement begins with a keyword, or with the number of an entry and then a keyword.
    """
    if not words:
        return []
    lower = [word.lower() for word in words]
    networks = [word for word in words if is_network(word)]
    if networks:
        before_networks = lower[: words.index(networks[0])]
        if not _EXCLUDING.isdisjoint(before_networks):
            raise ValueError("only networks that belong to the list can be imported: remove this row")
    keywords = lower[:2] if lower[0].isdecimal() else lower[:1]
    is_statement = not _STATEMENTS.isdisjoint(keywords) or lower[0] in _EXCLUDING
    return networks if is_statement else words


FORMAT = Format("cidr", "networks of one line, or each with a line's code", looks_like_cidr, read_cidr)
