"""Commands that operate the running node: brake, cookies, authority, alerts test, healthcheck."""

from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.errors import TEST_FAILED, print_error
from trunkline.cli.hints import hint, with_hints
from trunkline.cli.kinds import names_of
from trunkline.cli.options import Reason
from trunkline.cli.output import Output, format_seconds, format_time, grid, table
from trunkline.cli.session import Session, create_group
lazy from trunkline.results.documents import Released, Rolled
lazy from trunkline.results.security import CookieStatus
lazy from trunkline.results.status import BrakeStatus


def brake(
    session: Session,
    action: Annotated[str | None, typer.Argument(metavar="[release]", help="Let the held changes take effect.")] = None,
    reason: Reason = "",
) -> None:
    """Show or release what the brake holds: it limits how many answers failed health checks can change at once.

    For example: trunkline brake release --reason 'the whole data centre is down'
    """
    if is_requested("brake", ("release",), action, reason):
        _print_action(session, "released", session.client.release_brake(why=reason))
    else:
        status = session.client.brake()
        session.print(status, _render_brake(status))


def _render_brake(status: BrakeStatus) -> Output:
    if status.per_cent is None:
        limit = "there is no limit"
    else:
        limit = f"{status.per_cent} % of all answers may change within {format_seconds(status.window)}"
    if not status.held:
        yield Text(f"the brake holds nothing; {limit}")
        return
    rows: list[tuple[str, str | Text]] = [
        ("holds", Text(status.because, "yellow")),
        ("since", format_time(status.since)),
        ("addresses", ", ".join(status.addresses)),
        ("to release", hint("trunkline brake release --reason …")),
    ]
    yield grid(rows)


def cookies(
    session: Session,
    action: Annotated[
        str | None, typer.Argument(metavar="[roll]", help="Replace the secret; rotate does the same.")
    ] = None,
    reason: Reason = "",
) -> None:
    """Show whether clients get DNS cookies (RFC 7873), or replace the secret; cookies made with the old one stay valid.

    For example: trunkline cookies roll --reason 'a backup was lost'
    """
    if is_requested("cookies", ("rotate", "roll"), action, reason):
        _print_action(session, "rotated", session.client.roll_cookies(why=reason))
    else:
        status = session.client.cookies()
        session.print(status, _render_cookies(status))


def _render_cookies(status: CookieStatus) -> Output:
    if not status.on:
        yield Text("clients get no cookies: the settings have dns: {cookies: false}")
    elif status.since is None:
        yield Text("clients get no cookies yet: a node creates the secret when it starts")
    else:
        yield Text(f"clients get cookies, made with a secret created at {format_time(status.since)}")


def authority(
    session: Session,
    action: Annotated[
        str | None, typer.Argument(metavar="[replace]", help="Change all nodes and agents to a new CA.")
    ] = None,
    reason: Reason = "",
) -> None:
    """Print the certificate of the CA with which the nodes sign their own, or replace the CA.

    For example: trunkline nodes authority replace --reason 'ns2 was removed'
    """
    if is_requested("nodes authority", ("replace",), action, reason):
        result = session.client.replace_authority(why=reason)
        save_command = hint("trunkline nodes authority > authority.pem")
        lines: list[Text | str] = [
            Text(f"replaced; revision {result.revision}: nodes and agents change to the new CA by themselves"),
            f"renew open invitations, and your copies of the certificate: {save_command}",
        ]
        for node in session.client.nodes():
            if not node.reachable:
                lines.append(Text(f"{node.name} is unreachable: agents refuse it until it has copied this revision"))
        session.print(result, lines)
    else:
        status = session.client.authority()
        session.print(status, status.certificate.splitlines())


def healthcheck(session: Session) -> None:
    """Send a DNS query to the node itself, and fail if the answer is missing or wrong. Needs no token.

    For example: trunkline healthcheck --url http://127.0.0.1:8300
    """
    result = session.client.answering()
    session.print(result, [Text(f"answers {result.query}")])


def send_test(
    session: Session,
    group: Annotated[
        str,
        typer.Argument(help="Name of a contact group.", autocompletion=names_of("contact_group")),
    ],
) -> None:
    """Send a test message to each channel of a contact group; exit code 11 if one fails.

    For example: trunkline alerts test on-call
    """
    results = session.client.test_contact_group(group)
    rows = ((result.channel, sent_text(result.ok), result.detail) for result in results)
    session.print(results, [table("channel", "sent", "detail", rows=rows)])
    if no_alerts := results[0].no_alerts:
        print_error(with_hints(f"warning: {no_alerts}"))
    if not all(result.ok for result in results):
        raise typer.Exit(TEST_FAILED)


def sent_text(sent: bool) -> Text:
    """Whether a message was sent, as a green yes or a red no."""
    return Text("yes", "green") if sent else Text("no", "red")


def is_requested(command: str, names: tuple[str, ...], action: str | None, reason: str) -> bool:
    """Whether the user asked for the command's action, such as `release` in `trunkline brake release`.

    `names` has the action's name, followed by its synonyms.

    Raises a usage error for another action, and for a reason without an action.
    """
    if action is None and reason:
        raise typer.BadParameter(f"--reason needs an action: trunkline {command} {names[0]} --reason '…'")
    if action is not None and action not in names:
        raise typer.BadParameter(f"unknown action {action!r}: write {names[0]}")
    return action is not None


def _print_action(session: Session, outcome: str, result: Released | Rolled) -> None:
    session.print(result, [Text(f"{outcome}; revision {result.revision}: in effect")])


alerts = create_group("Test alerts.", {"test": send_test})
