"""Makes one paragraph of the alerts about the addresses of one server. Programs still get an alert for each address."""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from trunkline.documents.servers import Server, Title
from trunkline.health.events import AlertReasons
from trunkline.impact.load.moved_load import MovedLoad
from trunkline.impact.name_counts import count_names
from trunkline.impact.problems.effects import MAX_IN_SENTENCE, widest_lines
from trunkline.impact.problems.faults import Faults, NameFault
from trunkline.impact.problems.server_problems import first_names
from trunkline.reasons.reason import Reason

MAX_SENTENCES = 5
"""With the title, the time and the link, a paragraph then has eight lines. Only its last details are left out."""

MAX_EFFECTS = 2

_EFFECTS = ("effect", "effect_unavailable", "effect_none", "effect_unused")
_LOADS = ("load_moved", "load_stays")


class ServerPart(NamedTuple):
    """What the alert of one `address` adds to the paragraph of its server."""

    server: Server
    address: str
    endpoint: str
    domains: Sequence[str]
    """The keys of the first access domains that use the address."""
    effect: Reason | None
    """What clients get instead, with the names of servers."""
    warnings: Sequence[Reason]
    """About the servers that clients get instead."""
    without_server: int
    """See `Impact`."""
    usual_rate: float
    present_rate: float
    """Queries per second of the address, without its failure and with it."""
    faults: Faults
    is_server_down: bool
    """Whether all addresses of the server are down, including those whose alerts are in another message."""
    returned: frozenset[str] = frozenset()
    """All addresses of its site, if that was lost and is up again."""


def fault_of(title: Reason) -> Hashable:
    """What a title says has happened, without its subject and its users."""
    parameters = dict(title.parameters)
    return fault_of(parameters["title"]) if "title" in parameters else (title.code, parameters.get("lines"))


def name_fault_of(parts: Sequence[ServerPart]) -> NameFault | None:
    """None unless the parts are about only some of the names of their servers."""
    if any(part.is_server_down for part in parts):
        return None
    return parts[-1].faults.of_names([part.address for part in parts])


def subject_of(parts: Sequence[ServerPart]) -> Title:
    """Such as "mobile-1", "IPv6 of mobile-1", "pay.example.com on mobile-1", or "part of mobile-1"."""
    if fault := name_fault_of(parts):
        return fault.subject
    server = parts[0].server
    if server.is_named and any(part.is_server_down for part in parts):
        return server.name
    titles = server.titles([part.address for part in parts])
    return Reason("part_of_server", name=server.name) if len(titles) > 1 else titles[0]


def paragraph(reasons: AlertReasons, parts: Sequence[ServerPart], headline: Reason | None) -> AlertReasons:
    """The `reasons` of the most important alert, extended to all parts."""
    without_server = count_names({tuple(part.domains): part.without_server for part in parts}.items())
    title = _retitled(reasons.title, parts, headline, without_server)
    if title.code == "address_fails" and any(part.is_server_down for part in parts):  # other titles count the names
        title = parts[-1].faults.title(parts[-1].server.types) or title
    if len(parts) == 1:
        return AlertReasons(title, reasons.body)
    warnings = dict.fromkeys(warning for part in parts for warning in part.warnings)
    for_all = {
        "drain_passes_brake": Reason("drain_passes_brake", address=parts[0].server.name),
        "with_server_again": Reason("with_server_again", count=without_server),
    }
    replaced = (*_EFFECTS, *_LOADS, "server_is", "replacement_in_doubt")
    others = [for_all.get(other.code, other) for other in sentences_of(reasons.body) if other.code not in replaced]
    is_one_server = len({part.server.name for part in parts}) == 1  # otherwise no server is left to move users to
    moves = _moves(parts) if is_one_server else []
    sentences = list(dict.fromkeys([*moves, *warnings, *others]))
    if is_one_server and len(sentences) < MAX_SENTENCES:
        sentences.append(Reason("server_is", name=parts[0].server.name, endpoint=_endpoints(parts)))
    return AlertReasons(title, Reason("message", sentences=tuple(sentences)))


def with_endpoints(parts: Sequence[ServerPart]) -> Reason:
    """Such as "mobile-1 at 192.0.2.1"."""
    return Reason("server_at", name=subject_of(parts), endpoint=_endpoints(parts))


def _endpoints(parts: Sequence[ServerPart]) -> tuple[str, ...]:
    return tuple(sorted({part.endpoint for part in parts}, key=lambda endpoint: (":" in endpoint, endpoint)))


def _moves(parts: Sequence[ServerPart]) -> list[Reason]:
    usual_rates = {part.address: part.usual_rate for part in parts}
    present_rates = {part.address: part.present_rate for part in parts}
    servers = parts[0].faults.config.servers
    has_server = not any(part.without_server for part in parts)
    load = MovedLoad(usual_rates, present_rates).reason(usual_rates, (), servers, has_server=has_server)
    return [*_effects(parts), *filter(None, [load])]


def common_sentences(body: Reason, parts: Sequence[ServerPart]) -> list[Reason]:
    """The main sentences about several servers that are down alike, without the cause. `body` is that of the first."""
    others = (one for one in example_sentences(body, parts) if one.code not in (*_EFFECTS, *_LOADS, "is_down"))
    return [*_moves(parts), *others]


def example_sentences(body: Reason, parts: Sequence[ServerPart]) -> list[Reason]:
    """The main sentences about one of several servers, and the first warnings that the `parts` of the others add."""
    sentences = [sentence for sentence in sentences_of(body) if sentence.code != "server_is"]
    warnings = dict.fromkeys(warning for part in parts for warning in part.warnings if warning not in sentences)
    return [*sentences, *list(warnings)[:MAX_EFFECTS]]


def _retitled(title: Reason, parts: Sequence[ServerPart], headline: Reason | None, without_server: int) -> Reason:
    parameters = dict(title.parameters)
    if title.code == "address_fails" and (fault := name_fault_of(parts)):
        return fault.sentence
    if "title" not in parameters:
        return Reason(title.code, **parameters | {"name" if "name" in parameters else "address": subject_of(parts)})
    if headline and "headline" in parameters:
        parameters["headline"] = headline
    if title.code == "without_server":
        parameters["count"] = without_server
    parameters["title"] = _retitled(parameters["title"], parts, headline, without_server)
    return Reason(title.code, **parameters)


def sentences_of(body: Reason) -> Iterator[Reason]:
    """The sentences of a body, however they are nested."""
    if body.code != "message":
        yield body
        return
    for sentence in dict(body.parameters)["sentences"]:
        yield from sentences_of(sentence)


def _with_united_effects(parts: Sequence[ServerPart]) -> Iterator[ServerPart]:
    """Addresses that affect the same names alike get one effect, with the changes of all."""
    of_names: dict[Hashable, list[ServerPart]] = {}
    for part in parts:
        of_names.setdefault((tuple(part.domains), part.effect and _with_changes(part.effect, ())), []).append(part)
    for same in of_names.values():
        effects = [dict(part.effect.parameters) for part in same if part.effect]
        changes = _with_united_lines(change for effect in effects for change in effect.get("changes", ()))
        effect = same[0].effect
        united = _with_changes(effect, changes) if effect else None
        yield from (part._replace(effect=united) for part in same)


def _with_united_lines(changes: Iterable[Reason]) -> list[Reason]:
    """Lines whose clients get the same servers share a clause."""
    lines_of: dict[tuple[str, frozendict[str, object]], dict[str, None]] = {}
    for change in changes:
        parameters = dict(change.parameters)
        lines = () if "other_lines" in parameters else parameters.pop("lines", ())
        lines_of.setdefault((change.code, frozendict(parameters)), {}).update(dict.fromkeys(lines))
    return [
        Reason(code, **others, lines=widest_lines(lines)) if lines else Reason(code, **others)
        for (code, others), lines in lines_of.items()
    ]


def _with_changes(effect: Reason, changes: Sequence[Reason]) -> Reason:
    parameters = dict(effect.parameters)
    more = parameters.get("more", 0) + len(changes[MAX_IN_SENTENCE:])
    return Reason(
        effect.code, **parameters | {"changes": tuple(changes[:MAX_IN_SENTENCE]) or None, "more": more or None}
    )


def _effects(parts: Sequence[ServerPart]) -> Iterator[Reason]:
    """What clients get instead. Addresses are named only if that differs between them."""
    alike: dict[Hashable, list[ServerPart]] = {}
    for part in _with_united_effects(parts):
        if part.effect and "count" in dict(part.effect.parameters):
            alike.setdefault((part.effect.code, dict(part.effect.parameters).get("changes")), []).append(part)
    if not alike and parts[0].effect:
        yield parts[0].effect
    for same in list(alike.values())[:MAX_EFFECTS]:
        effects = {tuple(part.domains): part.effect for part in same if part.effect}
        count = count_names([(keys, dict(effect.parameters)["count"]) for keys, effect in effects.items()])
        first = next(iter(effects.values()))
        total = Reason(first.code, **dict(first.parameters) | {"count": count})
        titles = same[0].faults.subjects([part.address for part in same])
        yield total if len(alike) == 1 else Reason("located", where=first_names(titles), cause=total)
