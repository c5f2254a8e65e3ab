"""The diagnostic commands probe, explain and simulate. They change nothing."""

import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Annotated

import typer
from rich.text import Text
from rich.tree import Tree

from trunkline.cli.addresses import MAX_LISTED, MAX_NAMED, Sites
from trunkline.cli.change_output import ListAll, changed_answers, groups_of, render_moves
from trunkline.cli.commands.weak_points import Check, Each, Only, Pairs, show_weak_points
from trunkline.cli.kinds import names_of
from trunkline.cli.options import TIME_EXAMPLES, read_optional_time
from trunkline.cli.output import (
    MAX_ROWS,
    Output,
    count,
    display_key,
    ditto,
    first_names,
    format_seconds,
    format_time,
    grid,
    health_text,
    more,
    reason_beside,
    table,
)
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of, sentence
from trunkline.cli.traffic import render_loads
from trunkline.errors import NotReady
lazy from trunkline.results.diagnostics import Considered, Explanation, ProbeRow, Simulation
lazy from trunkline.results.documents import Plan

Name = Annotated[str, typer.Argument(help="Domain name.", autocompletion=names_of("access_domain"))]
Type = Annotated[
    str | None,
    typer.Option("--type", help="Record type. Default: A, followed by AAAA if that is steered; with --json only A."),
]
Addresses = Annotated[
    list[str] | None,
    typer.Option(
        "--address",
        help="This address, or all that have this IP address; can be repeated.",
        autocompletion=names_of("address"),
    ),
]
Pools = Annotated[
    list[str] | None, typer.Option("--pool", help="All addresses of this pool.", autocompletion=names_of("pool"))
]
Lines = Annotated[list[str] | None, typer.Option("--line", help="All addresses that serve this line or one below it.")]

Cuts = Annotated[
    list[str] | None,
    typer.Option("--cut", metavar="ADDRESS:LINE", help="This address fails only for locations on that line."),
]


def probe(
    session: Session,
    name: Name,
    type: Type = None,
    lines: Annotated[list[str] | None, typer.Option("--line", help="Only this line; can be repeated.")] = None,
) -> None:
    """Query the node as a client on each line, and show the answers.

    For example: trunkline probe www.example.com --line telecom --line mobile
    """
    answers = session.client.probe(name, type or "A", lines or ())
    parts = list(_render_probe(answers, each_line=bool(lines)))
    if type is None and answers and _explain_ipv6(session, name, answers[0].asker):
        parts += ["", *_render_probe(session.client.probe(name, "AAAA", lines or ()), each_line=bool(lines))]
    session.print(answers, parts)


def _explain_ipv6(session: Session, name: str, client: str, at: float | None = None) -> Explanation | None:
    """The explanation for AAAA, if the name has an access domain for it. JSON has room for only one type."""
    if not session.as_json:
        with suppress(NotReady):
            result = session.client.explain(name, client, "AAAA", at=at)
            if result.access_domain and result.access_domain.endswith("/AAAA"):
                return result
    return None


def _render_probe(answers: Sequence[ProbeRow], *, each_line: bool) -> Output:
    """Lines with the same answer for the same reason share a row, which has the client of the first."""
    rows = table("line", "client", "answer", "ttl", "scope", "reason")
    reason_above = ""
    groups: dict[object, list[ProbeRow]] = {}
    for row in answers:
        key = row.line if each_line else row.regions or (row.because, frozenset(row.answer))
        groups.setdefault(key, []).append(row)
    for alike in groups.values():
        alike.sort(key=lambda row: row.line != "default")
        row = alike[0]
        clients = str(row.regions or first_names([other.line for other in alike]))
        scope = "" if row.scope is None else f"/{row.scope}"
        reason = ditto(row.because, reason_above)
        rows.add_row(clients, row.asker, _answer(row), format_seconds(row.ttl), scope, reason)
        reason_above = row.because
    yield rows


def explain(
    session: Session,
    name: Name,
    client: Annotated[str, typer.Option("--from", help="IP address of the client.")],
    type: Type = None,
    at: Annotated[str | None, typer.Option("--at", help=f"At a time in the past: {TIME_EXAMPLES}.")] = None,
) -> None:
    """Show how the answer for a client is chosen, and why other addresses are not.

    For example: trunkline explain www.example.com --from 202.96.128.86 --at '5m ago'
    """
    past = read_optional_time(at, time.time())
    result = session.client.explain(name, client, type or "A", at=past)
    parts = list(_render_explanation(result))
    if type is None and (ipv6 := _explain_ipv6(session, name, client, past)):
        parts += ["", *_render_explanation(ipv6)]
    session.print(result, parts)


def _render_explanation(result: Explanation) -> Output:
    past = "" if result.at is None else f", as it was at {format_time(result.at)}"
    yield Text(f"{display_key(result.name)} {result.type}, queried from {result.asker}{past}", "bold")
    yield Text("")
    yield grid(_steps(result))
    if result.pools:
        yield Text("")
        yield _pools(result)
    yield Text("")
    answer = Text.assemble(_answer(result))
    if result.ttl is not None:
        answer.append(f"   TTL {format_seconds(result.ttl)}")
    if result.scope is not None:
        clients = f"all of its /{result.scope}" if result.scope else "all clients"
        answer.append(f", the same for {clients}")
    lookups = [("flattened", host.because) for host in result.hosts]
    yield grid([*lookups, ("answer", answer)])


def _steps(result: Explanation) -> Iterator[tuple[str, str | Text]]:
    """Rows of label and text that show how the queried name and the client's address led to the choice."""
    if len(result.chain) > 1:
        yield "name", " → ".join(result.chain)
    yield "client", f"{result.network} is on {' › '.join(result.asker_lines)}"
    if result.access_domain is None:
        yield "zone", result.because
        return
    unaffected = "the choice" if result.hosts else "this answer"  # the IP addresses of a host may depend on the line
    yield "line", result.line or Text(f"does not affect {unaffected}", "dim")
    yield "policy", f"{result.policy}, of access domain {result.access_domain}"
    yield "choice", f"{result.because}; rule: {result.rule_name}"
    if shares := [record for record in result.records or () if 0 < record.probability < 1]:
        yield "shares", ", ".join(f"{100 * record.probability:.3g} % {record.data}" for record in shares)
    if result.drain_or_disable:
        yield "taken out", result.drain_or_disable


def _pools(result: Explanation) -> Tree:
    tree = Tree(Text("pools", "dim"), guide_style="dim")
    for pool in result.pools:
        branch = tree.add(_candidate(pool, _choice_and_reason(pool)))
        for address in pool.addresses:
            reason = _choice_and_reason(address) if pool.chosen else _reason(address)
            leaf = branch.add(_candidate(address, reason))
            if address.check_warning:
                leaf.add(Text(f"warning: {address.check_warning}", "yellow"))
    return tree


def _candidate(candidate: Considered, reason: str) -> Text:
    sign = Text("✔ ", "green") if candidate.chosen else Text("· ", "dim")
    name = Text(
        name_of("address" if candidate.endpoint else "pool", candidate.name, in_pool=True),
        "bold" if candidate.chosen else "",
    )
    endpoint = f" {candidate.endpoint}" if candidate.endpoint else ""
    lines = f" [{', '.join(candidate.lines)}]" if candidate.lines else ""
    is_unchecked = candidate.health == "ok" and "cannot_check" in candidate.reason.codes
    health = "unchecked" if is_unchecked else candidate.health
    return Text.assemble(sign, name, endpoint, lines, "  ", health_text(health), (f"  {reason}", "dim"))


def _choice_and_reason(candidate: Considered) -> str:
    reason = _reason(candidate)
    if candidate.chosen:
        return f"{reason}; chosen" if reason else "chosen"
    return f"not chosen: {reason}" if reason else "not chosen"


def _reason(candidate: Considered) -> str:
    return reason_beside(candidate.health, sentence(candidate.reason))


def _answer(row: Explanation | ProbeRow) -> Text:
    if row.answer:
        return Text(", ".join(row.answer))
    messages = {"NOERROR": "no such record", "": "the records of the zone at that time"}
    return Text(messages.get(row.rcode, row.rcode), "yellow")


def simulate(
    session: Session,
    addresses: Addresses = None,
    pools: Pools = None,
    lines: Lines = None,
    cuts: Cuts = None,
    sites: Sites = None,
    tries_all: Each = False,
    pairs: Pairs = False,
    only: Only = None,
    check: Check = False,
    list_all: ListAll = False,
) -> None:
    """Show which answers would change if these addresses failed, or find the weak points. Nothing is changed.

    For example: trunkline simulate --line telecom --address server-mobile
    """
    if tries_all or pairs:
        if addresses or pools or lines or cuts or sites:
            raise typer.BadParameter(
                "--each and --pairs try all failures: leave out --address, --pool, --line, --cut, --site"
            )
        show_weak_points(session, only or (), pairs=pairs, check=check, list_all=list_all)
        return
    if only or check:
        raise typer.BadParameter("--only and --check need --each or --pairs")
    result = session.client.simulate(addresses or (), pools or (), lines or (), cuts or (), sites or ())
    is_large = sites and len(result.addresses_out) > MAX_LISTED and not list_all
    moves = _moves_between_sites(session, result) if is_large else None
    session.print(result, _render_simulation(result, moves, list_all=list_all))


def _moves_between_sites(session: Session, result: Simulation) -> Output:
    titles = {ip: server.site or server.name for server in session.client.servers() for ip in server.endpoints}
    plan = Plan(result.revision, (), result.answers, traffic=result.traffic, servers=titles)
    yield from render_moves(plan, is_large=True)


def _render_simulation(result: Simulation, moves: Output | None = None, *, list_all: bool) -> Output:
    yield from (Text(f"warning: {reason}", "yellow") for reason in result.left_out)
    yield grid(_failures(result, list_all=list_all))
    yield from moves or changed_answers(result.answers, list_all=list_all)
    losses = [*_losses(result, list_all=list_all)]
    shown = losses if list_all else losses[: MAX_NAMED if moves else MAX_ROWS]
    yield from shown
    yield from more(len(losses) - len(shown))
    yield from () if moves else (*render_loads(result.traffic), "")
    changes = count(len(result.answers), "steered answer")
    yield Text(f"with revision {result.revision} and the present health, {changes} would change")


def _losses(result: Simulation, *, list_all: bool) -> Iterator[Text]:
    for fallback in groups_of(result.fallen_back, list_all=list_all):
        if fallback.row.lacks_page:
            yield Text(f"{first_names(fallback.access_domains)}: {fallback.row.because}", "red")
            continue
        answer = f"{', '.join(fallback.row.after) or 'nothing'} ({fallback.row.rule_name})"
        extent = " on some lines" if fallback.row.reason.codes & {"nothing_on_own_lines", "nothing_for_line"} else ""
        left = "only unsteady servers" if "only_unsteady" in fallback.row.reason.codes else "nothing available"
        text = f"would have {left}{extent}, and answer {answer}"
        yield Text(f"{first_names(fallback.access_domains)} {text}", "red")
    for group in groups_of(result.own_lines_lost, list_all=list_all):
        answer = f"{', '.join(group.row.after)} ({group.row.rule_name})"
        loss = "have nothing available" if group.row.rule_name == "as_if_up" else "lose their own line"
        text = f"clients on {group.row.line} would {loss}, and get {answer}"
        yield Text(f"{first_names(group.access_domains)}: {text}", "yellow")


def _failures(result: Simulation, *, list_all: bool) -> Iterator[tuple[str, str | Text]]:
    def listed(names: Sequence[str]) -> str:
        return first_names(names, len(names) if list_all else MAX_LISTED)

    def servers(addresses: Iterable[str]) -> str:
        return listed([*dict.fromkeys(result.server_of.get(name, name) for name in addresses)])

    yield "servers down", servers(result.addresses_out) or Text("none", "dim")
    for name, lines in dict.fromkeys((servers([name]), lines) for name, lines in result.down_for.items()):
        yield "cut", f"{name} is down for {', '.join(lines)}"
    for name, lines in dict.fromkeys((servers([name]), lines) for name, lines in result.unchecked_for.items()):
        yield "undetected", Text(f"{name}: no location on {', '.join(lines)} checks it", "yellow")
    if ignored_cuts := [name for name in result.ignored_cuts if name not in result.unchecked_for]:
        reason = "too few of the locations that decide would notice; see by_line in the settings"
        yield "still answered", Text(f"{servers(ignored_cuts)}: {reason}", "yellow")
    if result.pools_out:
        yield "pools down", Text(listed(result.pools_out), "red")
    if result.kept_by_hand:
        yield "forced up", servers(result.kept_by_hand)
    if result.unnoticed:
        yield "undetected", Text(f"{servers(result.unnoticed)}: no monitor would notice", "yellow")
    if result.brake:
        yield "brake", Text(f"would hold the changes until it is released: {result.brake}", "yellow")
        yield "", "checks detect failures one after the other, so the first answers may still change"
