"""Texts and links for things that several pages show: kinds of documents, policies, long lists."""

from collections.abc import Iterable, Mapping, Sequence
from urllib.parse import quote, unquote

from trunkline.console.i18n import KINDS, Translator
from trunkline.console.parts.markup import Markup, html_tag, item, span
from trunkline.documents.kind_names import plural_of
from trunkline.documents.sites import find_site
from trunkline.reasons.reason import Reason

MAX_LISTED = 4
"""How many items a shortened list shows."""


OTHER_KINDS: Mapping[str, str] = {
    "node": "Node",
    "node_schema": "Schema of a node",
    "invitation": "Invitation",
    "incumbent": "Active member",
    "ranking": "Fastest members",
    "found_lines": "Lines of a location",
    "last_good": "Last available addresses",
    "left_addresses": "Servers that a name has left",
    "cookie_secret": "DNS secret",
    "installation": "Installation ID",
    "authority": "Certificate authority",
    "zone_keys": "Keys of a zone",
    "zone_deletion": "Deletion in a zone",
    "hand_change": "Change by hand",
    "emptied_zone": "Emptied zone",
    "kept_serial": "Serial of a zone",
    "serial_skip": "Skipped serials",
    "agreement": "Release",
    "accepted_gap": "Accepted gap",
}
"""The names of the kinds that nodes write themselves, and of subjects of log entries that are not documents."""

POLICIES: Mapping[str, str] = {
    "round_robin": "Round robin",
    "fastest": "Fastest",
    "sequence": "Sequence",
    "weight": "Weighted",
    "source_nearest": "Nearest",
    "proximity": "Nearest site",
}


def policy_name(t: Translator, policy: str, *, sticky: bool = False) -> str:
    """The name of a policy, or its code if the console does not know the policy."""
    name = t(POLICIES.get(policy, policy))
    return t("{policy}, sticky", policy=name) if sticky else name


def site_name(t: Translator, text: str) -> str:
    """The full name of a site, such as `Frankfurt, Germany`. Raises ValueError if the text is no site."""
    return t.reason(find_site(text).description)


def kind_name(t: Translator, kind: str) -> str:
    """The name of a kind of documents, or its code without underscores if the console does not know the kind."""
    name = KINDS.get(kind) or OTHER_KINDS.get(kind)
    return t(name) if name else kind.replace("_", " ")


def document_title(t: Translator, kind: str, key: str) -> str:
    """`Pool Mobile`, in Chinese `地址池 Mobile`."""
    return f"{kind_name(t, kind)} {t.name(kind, key)}"


def shorten_list(items: Sequence[object]) -> str:
    """The first items, and how many more there are: `127.0.0.1, 127.0.0.2, 127.0.0.3, 127.0.0.4 +46`."""
    more = f" +{len(items) - MAX_LISTED}" if len(items) > MAX_LISTED else ""
    return ", ".join(map(str, items[:MAX_LISTED])) + more


def address_list(t: Translator, names: Sequence[str]) -> str:
    """The first addresses, by their machines."""
    return shorten_list([t.name("address", name) for name in names])


def addresses_by_machine(t: Translator, names: Iterable[str]) -> list[str]:
    """One text for each machine: the name of the address, or a count such as `hk-1 (4 addresses)`."""
    by_machine: dict[str, list[str]] = {}
    for name in names:
        by_machine.setdefault(t.machine(name), []).append(name)
    return [
        t("{name} ({count} addresses)", name=machine, count=len(alike)) if alike[1:] else t.name("address", alike[0])
        for machine, alike in by_machine.items()
    ]


def counted(t: Translator, kind: str, count: int) -> str:
    """`8 pools`."""
    kinds = plural_of(kind) if t.language == "en" else kind_name(t, kind)
    return t("{count} {kinds}", count=f"{count:,}", kinds=kinds)


NEW_DOMAIN_PATH = "/domains/new"

OBJECT_PATHS: Mapping[str, str] = {"pool": "/pools", "address": "/addresses", "monitor": "/monitors"}
"""Kind → path of the page that lists that kind. The page of each document is below that path."""

_PATHS = {**OBJECT_PATHS, "access_domain": "/domains", "zone": "/zones"}


def object_path(kind: str, key: str) -> str:
    """The path of a document's page. Names are quoted, because DNS names can contain any character."""
    # The key NAME/TYPE of an access domain becomes two parts of the path.
    parts = key.rsplit("/", 1) if kind == "access_domain" else [key]
    return "/".join([_PATHS[kind], *(quote(part, safe="") for part in parts)])


def server_path(address: str) -> str:
    """The path of the page of this address's server."""
    return f"{object_path('address', address)}/server"


def document_at(path: str) -> tuple[str, str] | None:
    """Kind and key of the document whose page has this path: the inverse of `object_path`."""
    section, _, quoted_key = path.removeprefix("/").partition("/")
    for kind, list_path in _PATHS.items():
        if list_path == f"/{section}" and quoted_key:
            return kind, unquote(quoted_key)
    return None


def display_name(t: Translator, kind: str, key: str) -> str:
    """The name of a document without its kind: `gtm.example.com A` for an access domain."""
    return key.replace("/", " ") if kind == "access_domain" else t.name(kind, key)


MAX_NAMES = 500
"""How many names `domain_list` shows. The others are only counted."""


def domain_list(t: Translator, names: Sequence[str], suffix: str = "", count: int = 0) -> Markup:
    """An expandable list of access domains, or a single name as text.

    `suffix`, for example the line, is appended to the single name or to the list's title. If `names` has only the first
    names, pass the total number as `count`.
    """
    count = count or len(names)
    total = t("{count} access domains", count=count)
    if count == len(names) > len(merged := _with_merged_types(names)):
        names = merged
        count = len(merged)
        total = t("{count} names", count=count)
    if count == 1:
        return span(names[0] + suffix)
    title = html_tag("summary", {}, total + suffix)
    items = [item(name) for name in names[:MAX_NAMES]]
    if left_out := count - len(items):
        items.append(item(t("… and {count} more", count=left_out), classes="quiet"))
    # The list can scroll, so tabindex makes it reachable by keyboard.
    return html_tag("details", {"class": "domain-list"}, title, html_tag("ul", {"tabindex": "0"}, *items))


def _with_merged_types(keys: Sequence[str]) -> list[str]:
    """One entry for each name, such as `www.example.com (A, AAAA)`."""
    types_by_name: dict[str, list[str]] = {}
    for key in keys:
        name, _, record_type = key.rpartition("/")
        types_by_name.setdefault(name or key, []).append(record_type)
    return [f"{name} ({', '.join(types)})" for name, types in types_by_name.items()]


ACRONYMS = ("ttl", "ip", "tls", "rcode")
"""Words of field names that are written in upper case."""


def field_label(t: Translator, name: str) -> str:
    """The translated label of a field. Without a translation, it is made from the name: "Sequence mode" for
    `sequence_mode`."""
    translated = t(name)
    if translated != name:
        return translated
    first_word, *other_words = (part.upper() if part in ACRONYMS else part for part in name.split("_"))
    capitalized = first_word[0].upper() + first_word[1:]
    return " ".join((capitalized, *other_words))


def line_title(t: Translator, code: str) -> str:
    """`China Mobile (mobile)`, or only the code of a line without a name."""
    title = t.line(code)
    return code if title == code else f"{title} ({code})"


def line_users(t: Translator, code: str, regions: Reason | None = None) -> str:
    """The title of a line beside other lines, where `default` stands for the users on none of them."""
    return t("Other lines") if code == "default" and not regions else t.clients(code, regions)


def uptime_share(uptime: float) -> str:
    """An uptime in per cent, without the sign. Rounding hides no outage."""
    return "100" if uptime >= 1 else f"{min(100 * uptime, 99.99):.2f}"


def percent_failed(t: Translator, share: float) -> str:
    """A share of failed checks, from 0 to 1, such as `45 % failed`. Only none is 0 %, and only all is 100 %."""
    percent = min(max(round(100 * share), 1), 99) if 0 < share < 1 else round(100 * share)
    return t("{percent} % failed", percent=percent)


LINE_FIELDS = ("carrier", "province", "country", "cloud", "search")
"""The facts that a layer of the line table can state about a network."""


def field_name(t: Translator, field: str) -> str:
    """The display name of a layer's field: for example, `carrier` is 运营商 in Chinese."""
    if field == "search":
        return t("search engine")
    return t(field) if field in (*LINE_FIELDS, "line") else field
