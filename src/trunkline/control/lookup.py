"""Finds the document or line that an operator means, by its key or another common name, the documents that refer to a
document, and those that it uses."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from difflib import get_close_matches
from typing import TypeVar

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.dns_name import normalize_name
from trunkline.documents.endpoint import normalize_endpoint
from trunkline.documents.pool import Address, Pool
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.lines.catalogue import canonical, catalogue, published_codes
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import References, Referrer

T = TypeVar("T")


def read_parameter(name: str, read: Callable[[str], T], text: str) -> T:
    """The value of a query parameter; raises DocumentError if `read` raises ValueError."""
    try:
        return read(text)
    except ValueError as error:
        raise DocumentError([Problem("query", name, reason_of(error))]) from None


def find_key(config: Config, kind: str, text: str) -> str:
    """The key of a document: a domain name in any spelling, an access domain without its type, an address by its
    endpoint. If nothing matches, the text itself; raises DocumentError if several match."""
    if (kind, text) in config.documents:
        return text
    try:
        found = list(_keys(config, kind, text))
    except ValueError:  # not a valid domain name
        return text
    if len(found) > 1:
        raise DocumentError([Problem(f"{kind} {text}", "", Reason("ambiguous", given=text, names=tuple(found)))])
    return found[0] if found else text


def _keys(config: Config, kind: str, text: str) -> Iterator[str]:
    match kind:
        case "zone":
            yield from (key for key in [normalize_name(text)] if key in config.zones)
        case "access_domain":
            name, _, type_ = text.rpartition("/")
            with_type = type_.upper() in ANSWERS_WITH
            types = [type_.upper()] if with_type else [*ANSWERS_WITH]
            keys = (f"{normalize_name(name if with_type else text)}/{one}" for one in types)
            yield from (key for key in keys if key in config.access_domains)
        case "address":
            endpoint = normalize_endpoint(text)
            yield from (name for name, one in config.addresses.items() if one.endpoint == endpoint)


def find_line_code(config: Config, text: str) -> str | None:
    """The code of a line, from its code or name, or the title of a custom line; None if there is none."""
    if text in config.lines or text in published_codes():
        return text
    if (code := canonical(text)) in config.lines or code in published_codes():
        return code
    titles = {line.title.casefold(): code for code, line in config.lines.items() if line.title}
    return titles.get(text.strip().casefold())


def line_code(config: Config, text: str) -> str:
    """The same; raises NotFound with the most similar line."""
    if code := find_line_code(config, text):
        return code
    raise NotFound(Reason("line_not_found", name=text, close=nearest_line(config, text)))


def nearest_line(config: Config, text: str) -> str | None:
    """The code of the line with the most similar code or name."""
    names = {code: code for code in (*config.lines, *published_codes())}
    names |= {name: line.code for line in catalogue().values() for name in (line.name, line.zh)}
    close = get_close_matches(text, names, n=1)
    return names[close[0]] if close else None


def references(config: Config, kind: str, key: str) -> References:
    """All documents that depend on this one; raises NotFound if it does not exist."""
    if (kind, key) not in config.documents:
        raise NotFound(Reason("not_found", kind=kind, name=key))
    found = _reached([(kind, key)], lambda present: sorted(_direct_referrers(config, *present)))
    referrers = (Referrer(*one, "" if by == (kind, key) else " ".join(by)) for one, by in found.items() if by)
    return References(kind, key, tuple(referrers))


def dependencies(config: Config, wanted: Iterable[Key]) -> list[Key]:
    """Those of these documents that exist, then everything that they use, directly or not, and the overrides of
    addresses."""
    exists = config.documents.__contains__
    return [*_reached(filter(exists, wanted), lambda present: filter(exists, _used(config, *present)))]


def _reached(first: Iterable[Key], following: Callable[[Key], Iterable[Key]]) -> dict[Key, Key | None]:
    """These documents, those that follow them directly, and so on; each with the one that it was reached from."""
    found: dict[Key, Key | None] = dict.fromkeys(first)
    waiting = [*found]
    for present in waiting:  # grows during the loop
        for one in following(present):
            if one not in found:
                found[one] = present
                waiting.append(one)
    return found


def _direct_referrers(config: Config, kind: str, key: str) -> Iterator[Key]:
    """The documents with a direct reference to this one."""
    match kind:
        case "monitor" | "pool":
            yield from config.referrers(kind, key)
        case "address":
            yield from config.referrers(kind, key)
            yield from (("override", name) for name in config.overrides if name == key)
        case "zone":
            domains = config.access_domains.values()
            yield from (("access_domain", one.key) for one in domains if config.zone_of(one.name) is config.zones[key])
        case "line":
            yield from _on_line(config, canonical(key))
        case "place":
            yield from (("monitor", one.name) for one in config.monitors.values() if key in one.places)
        case "contact_group":
            domains = config.access_domains.values()
            yield from (("access_domain", one.key) for one in domains if key in one.alert_groups)
            yield from (("settings", config.settings.key) for _ in [0] if key in config.settings.alert_groups)


def _on_line(config: Config, line: str) -> Iterator[Key]:
    for pool in config.pools.values():
        if any(line in map(canonical, ref.lines) for ref in pool.addresses):
            yield "pool", pool.name
    for domain in config.access_domains.values():
        if any(line in map(canonical, ref.lines) for ref in domain.pools):
            yield "access_domain", domain.key
    yield from (("place", one.name) for one in config.location_documents.values() if line in map(canonical, one.lines))


def _used(config: Config, kind: str, key: str) -> Iterator[Key]:
    document = config.documents[kind, key]
    if isinstance(document, AccessDomain):
        yield from (("pool", ref.pool) for ref in document.pools)
    elif isinstance(document, Pool):
        yield from (("address", ref.address) for ref in document.addresses)
    elif isinstance(document, Address):
        yield from (("monitor", ref.monitor) for ref in document.monitors)
        yield "override", document.name
