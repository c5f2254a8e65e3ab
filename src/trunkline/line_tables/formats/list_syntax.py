"""Finds the networks in the rows of a list, which may be the configuration of a name server, firewall or router."""

import re
from collections.abc import Callable
from unicodedata import normalize

from trunkline.reasons.reason import Reason

_SEPARATORS = re.compile(r"""[\s,;|"'{}=\u3001\u3002]+""")  # the escapes are the Chinese comma and full stop
_COMMENT = re.compile(
    r"""
    \# | //                   # anywhere in a row
    | ^\s*```                 # a code fence of Markdown
    | ^\s*;                   # at the start of a row
    | ^\s*!(?!.*\d[.:])       # at the start of a row, unless an address follows: then the ! excludes that address
    """,
    re.VERBOSE,
)
"""Matches the start of a comment that extends to the end of the row."""
_BLOCK_COMMENT = re.compile(r"/\*.*?\*/")
_RANGE_DASH = re.compile(r"(?<=\S)\s+-\s+|\s*[~\u2013\u2014]\s*")  # " - ", a tilde, an en dash or an em dash
_BULLET = re.compile(r"^\s*-\s+")
_NETWORK = re.compile(r"[0-9a-fA-F]*[.:][0-9a-fA-F.:/-]*")

NAMED_LIST = re.compile(
    r"""
    \s*
    (?:
        (?:ip\s+|ipv6\s+)?
        (?:
            acl                               # BIND, Squid
            | define | set                    # nftables
            | object-group\s+network          # Cisco
            | prefix-list                     # Cisco
            | access-list(?:\s+standard)?     # Cisco
            | (?:ipset\s+)?add(?!\s+\w+=)     # ipset
        )
        \s+
        | (?:/ip[\w /-]*\s)?add\s.*\blist=    # RouterOS
    )
    "?(?P<name>[\w.-]+)
    """,
    re.VERBOSE,
)
"""Matches a statement that names a list, in the configuration of a name server, firewall or router."""

_FAMILY_SUFFIX = re.compile(r"[-_]?(?:ip)?v?(?<!\d)[46]$")
"""The suffix that distinguishes the IPv4 and IPv6 versions of a list, as in telecom_v4 and telecom6."""

_STATEMENT_KEYWORDS = {
    *("acl", "geo", "allow", "default", "ranges", "set_real_ip_from"),  # BIND, nginx, Squid
    *("add", "create", "table", "set", "define", "type", "typeof", "flags", "interval", "auto-merge", "elements"),
    *("ip", "ipv6", "/ip", "/ipv6", "access-list", "prefix-list", "permit"),  # Cisco, RouterOS
    *("object-group", "network-object", "network"),
    *("ipset", "flush", "swap"),
    *("ip-cidr", "ip-cidr6", "payload:"),  # rules of proxies
}
"""The first words of configuration statements. From a row that begins with such a word, only the networks are used."""

_EXCLUDING_WORDS = {
    *("deny", "drop", "reject", "del", "delete", "destroy", "remove"),  # actions
    *("no", "not", "!", "except", "exclude"),  # negations
    *("route", "via"),  # routing tables
}
"""Words which mean that the networks in their row are not part of the list."""

_SKIPPED_ROW = re.compile(
    r"""
    \s*
    (?:
        [/:](?:log|put|delay|beep)\s                    # RouterOS
        | (?:/ip[\w /-]*\s)?add\s.*\bdisabled=yes\b
        | (?:echo|printf|logger|sleep)(?:\s|$)          # shells
        | (?:\d+\s+|access-list\s+\S+\s+)?remark\s      # Cisco
    )
    """,
    re.VERBOSE,
)
"""Matches a statement that adds nothing to the list, even if its text has a network."""

_SKIPPED_ELEMENT = re.compile(
    r"""(?:^|(?<=[{;]))\s*((?:!\s*)?(?:"?(?:any|none|localhost|localnets)"?|key\s+[^\s;]+))\s*;"""
)
"""Matches an element of BIND's `acl` that stands for no fixed networks: a built-in name, or a TSIG key."""

_SHORT_PREFIX = re.compile(r"(?<![^\s{;!])(\d{1,3}(?:\.\d{1,3}){0,2})/(\d{1,2})(?=\s*;)")
"""Matches a prefix of BIND that lacks its final zeros, such as 172.16/12."""

_ROUTEROS_EXTRAS = re.compile(r"""^\s*:do\s*\{|\}\s*on-error=.*|\bcomment=(?:"[^"]*"?|\S*)""")
"""Matches what may surround the address in a command of RouterOS: the handling of errors, and a comment."""


class ListSyntax:
    """Extracts the networks from the rows of one file, which may be the configuration of another program.

    `on_skip` is called with each part of a row that is neither a network, nor a comment, nor mere syntax.
    """

    def __init__(self, on_skip: Callable[[str], None] = lambda text: None) -> None:
        self._on_skip = on_skip
        self._in_comment = False
        self._current_list = ""
        self._list_with_networks = ""

    def words(self, text: str) -> list[str]:
        """The networks in a row, and its line code if it has one. Raises ValueError if the row excludes networks."""
        if not text.isascii():
            text = normalize("NFKC", text)
        text = self._without_block_comments(text)
        text = _COMMENT.split(text, maxsplit=1)[0]
        if "=" in text:
            text = _ROUTEROS_EXTRAS.sub(" ", text)
        if _SKIPPED_ROW.match(text):
            self._on_skip(text)
            return []
        if ";" in text:
            text = _SKIPPED_ELEMENT.sub(self._skip_element, text)
            text = _SHORT_PREFIX.sub(_full_prefix, text)
        if named_list := NAMED_LIST.match(text):
            self._current_list = named_list["name"]
        statement, brace, elements = text.rpartition("{")
        if brace:
            words = _words_of_statement(_words(statement)) + _words(elements)
        else:
            words = _words_of_statement(_words(text))
        if any(map(is_network, words)):
            self._refuse_another_list()
        return words

    def _skip_element(self, element: re.Match[str]) -> str:
        self._on_skip(element[1])
        return " "

    def _refuse_another_list(self) -> None:
        """Raises ValueError if a second list has networks, because two lists usually belong to different carriers."""
        earlier = self._list_with_networks
        current = self._current_list
        if earlier and _FAMILY_SUFFIX.sub("", current) != _FAMILY_SUFFIX.sub("", earlier):
            raise ValueError(Reason("import_several_lists", first=earlier, second=current))
        self._list_with_networks = current

    def _without_block_comments(self, text: str) -> str:
        """The row without comments between /* and */. A comment may have begun in an earlier row."""
        if self._in_comment:
            self._in_comment = "*/" not in text
            _, _, text = text.partition("*/")
        if "/*" not in text:
            return text
        text = _BLOCK_COMMENT.sub(" ", text)
        self._in_comment = "/*" in text
        before_comment, _, _ = text.partition("/*")
        return before_comment


def is_network(word: str) -> bool:
    """Whether a word has the form of a network, an address or a range, possibly an invalid one."""
    return _NETWORK.fullmatch(word) is not None


def is_skipped(text: str) -> bool:
    """Whether a row has nothing but a statement or an element that is skipped."""
    return bool(_SKIPPED_ROW.match(text) or _SKIPPED_ELEMENT.fullmatch(text))


def _full_prefix(prefix: re.Match[str]) -> str:
    address, length = prefix.groups()
    zeros = ".0" * (3 - address.count("."))
    return f"{address}{zeros}/{length}"


def _words(text: str) -> list[str]:
    text = _BULLET.sub("", text)
    text = _RANGE_DASH.sub("-", text)
    text = text.replace("!", " ! ")
    words = [word.strip("[]()") for word in _SEPARATORS.split(text)]
    return [word for word in words if word]


def _words_of_statement(words: list[str]) -> list[str]:
    """Returns the networks of a configuration statement, or all words of any other row.

    A statement begins with a keyword, or with the number of an entry and then a keyword. Raises ValueError if the
    words exclude networks from the list.
    """
    if not words:
        return []
    lower_words = [word.lower() for word in words]
    networks = [word for word in words if is_network(word)]
    if networks:
        words_before_networks = lower_words[: words.index(networks[0])]
        if _EXCLUDING_WORDS.intersection(words_before_networks):
            raise ValueError(Reason("import_excluded_network"))
    leading_words = lower_words[:2] if lower_words[0].isdecimal() else lower_words[:1]
    starts_with_keyword = bool(_STATEMENT_KEYWORDS.intersection(leading_words))
    is_statement = starts_with_keyword or lower_words[0] in _EXCLUDING_WORDS
    return networks if is_statement else words
