"""Commands that show answers: probe, explain."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Annotated

import typer
from rich.text import Text
from rich.tree import Tree

from trunkline.cli.kinds import names_of
from trunkline.cli.options import TIME_EXAMPLES, read_optional_time
from trunkline.cli.output import (
    Output,
    display_key,
    ditto,
    format_seconds,
    format_time,
    grid,
    health_text,
    reason_beside,
    table,
)
from trunkline.cli.session import Session
from trunkline.results.diagnostics import Considered, Explanation, ProbeRow

Name = Annotated[str, typer.Argument(help="Domain name.", autocompletion=names_of("access_domain"))]
Type = Annotated[str, typer.Option("--type", help="Record type.")]


def probe(
    session: Session,
    name: Name,
    type: Type = "A",
    lines: Annotated[list[str] | None, typer.Option("--line", help="Only this line; can be repeated.")] = None,
) -> None:
    """Query the node as a client on each line, and show the answers.

    For example: trunkline probe www.example.com --line telecom --line mobile
    """
    answers = session.client.probe(name, type, lines or ())
    rows = table("line", "client", "answer", "ttl", "scope", "reason")
    above = ""
    for one in answers:
        scope = "" if one.scope is None else f"/{one.scope}"
        reason = ditto(one.because, above)
        rows.add_row(one.line, one.asker, _answer(one), format_seconds(one.ttl), scope, reason)
        above = one.because
    session.print(answers, [rows])


def explain(
    session: Session,
    name: Name,
    client: Annotated[str, typer.Option("--from", help="IP address of the client.")],
    type: Type = "A",
    at: Annotated[str | None, typer.Option("--at", help=f"At a time in the past: {TIME_EXAMPLES}.")] = None,
) -> None:
    """Show how the answer for a client is chosen, and why other addresses are not.

    For example: trunkline explain www.example.com --from 202.96.128.86 --at '5m ago'
    """
    result = session.client.explain(name, client, type, at=read_optional_time(at, time.time()))
    session.print(result, _render_explanation(result))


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
        answer.append(f", the same for all of its /{result.scope}" if result.scope else ", the same for all clients")
    yield grid([("answer", answer)])


def _steps(result: Explanation) -> Iterator[tuple[str, str | Text]]:
    """From the name and the client to the choice."""
    if len(result.chain) > 1:
        yield "name", " → ".join(result.chain)
    yield "client", f"{result.network} is on {' › '.join(result.asker_lines)}"
    if result.access_domain is None:
        yield "zone", result.because
        return
    yield "line", result.line or Text("makes no difference here", "dim")
    yield "policy", f"{result.policy}, of access domain {result.access_domain}"
    yield "choice", f"{result.because} ({result.rule_name})"
    if result.drain_or_disable:
        yield "taken out", result.drain_or_disable


def _pools(result: Explanation) -> Tree:
    tree = Tree(Text("pools", "dim"), guide_style="dim")
    for pool in result.pools:
        branch = tree.add(_candidate(pool, _verdict(pool)))
        for address in pool.addresses:
            branch.add(_candidate(address, _verdict(address) if pool.chosen else _reason(address)))
    return tree


def _candidate(one: Considered, reason: str) -> Text:
    sign = Text("✔ ", "green") if one.chosen else Text("· ", "dim")
    name = Text(one.name, "bold" if one.chosen else "")
    endpoint = f" {one.endpoint}" if one.endpoint else ""
    lines = f" [{', '.join(one.lines)}]" if one.lines else ""
    return Text.assemble(sign, name, endpoint, lines, "  ", health_text(one.health), (f"  {reason}", "dim"))


def _verdict(one: Considered) -> str:
    reason = _reason(one)
    if one.chosen:
        return f"{reason}; chosen" if reason else "chosen"
    return f"not chosen: {reason}" if reason else "not chosen"


def _reason(one: Considered) -> str:
    return reason_beside(one.health, one.because)


def _answer(row: Explanation | ProbeRow) -> Text:
    if row.answer:
        return Text(", ".join(row.answer))
    messages = {"NOERROR": "no such record", "": "the records of the zone at that time"}
    return Text(messages.get(row.rcode, row.rcode), "yellow")
