"""The command `trunkline join`."""

import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Annotated, Any

import typer

from trunkline.cli.errors import escape, exit_codes, print_error
from trunkline.cli.node_address import DEFAULT_STATE
from trunkline.cli.session import print_json
from trunkline.documents.role import MemberRole
from trunkline.documents.values.invitation_text import has_invitation, read_invitation
from trunkline.errors import PrivilegeError, Unauthorized
from trunkline.joining.folder import MemberFolder
from trunkline.joining.join import Joined, join
from trunkline.joining.nodes import port_of
from trunkline.joining.service import Service, find_service
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_word
from trunkline.runtime.image import DNS_PORT
from trunkline.serve import options

MAX_TEXT = 65_536
"""The most bytes that are read from a file or from standard input."""

COMMANDS = {MemberRole.NODE: "serve", MemberRole.AGENT: "agent"}

SET_BY_SERVICE = ("dns", "http")
"""The options that the service of a node passes to it. They would win over saved ones."""


def join_command(
    words: Annotated[
        list[str],
        typer.Argument(
            metavar="INVITATION", help="What `trunkline invite` has printed, a file with it, or - for standard input."
        ),
    ],
    state: Annotated[
        Path | None,
        typer.Option(
            envvar="TRUNKLINE_STATE",
            readable=False,
            help="The state folder; default: that of the installed service, or else .trunkline.",
        ),
    ] = None,
    dns: Annotated[
        list[str] | None,
        typer.Option(help="ADDRESS:PORT for a node's DNS; repeatable; default: all addresses, at the primary's port."),
    ] = None,
    http: Annotated[
        str | None, typer.Option(help="ADDRESS:PORT of a node's API for this machine; default: 127.0.0.1:8300.")
    ] = None,
    https: Annotated[
        str | None,
        typer.Option(help="ADDRESS:PORT of a node's API for members; default: all addresses, at the primary's port."),
    ] = None,
    advertise: Annotated[
        str | None,
        typer.Option(
            metavar="URL", help="The URL at which members reach a node; default: the address that the primary sees."
        ),
    ] = None,
    replaces: Annotated[
        bool, typer.Option("--replace", help="Join although this machine is another agent, which then ends.")
    ] = False,
    prints_json: Annotated[bool, typer.Option("--json", help="Print the result as JSON.")] = False,
) -> None:
    """Make this machine a node or an agent, and start its service if one is installed.

    The options and the token are saved in the state folder. An interrupted join can be repeated.

    For example: trunkline join invitation.txt
    """
    given = node_options({"dns": dns, "http": http, "https": https, "advertise": advertise})
    with exit_codes():
        invitation = read_invitation(_text_of(words))
        if not has_invitation(words[-1]) and has_invitation(" ".join(words)):
            print_error(f"warning: {Reason('words_after_invitation')}")
        if given and invitation.role is MemberRole.AGENT:
            raise Unauthorized(Reason("invitation_of_agent"))
        service = _service_for(invitation.role, state, given)
        if service:
            _use_proxy_of(service)
        path = service.state if service else (state or DEFAULT_STATE).absolute()
        owner = options.read_identity(service.user, None) if service and service.user not in ("", "root") else None
        folder = MemberFolder(path, owner)
        joined = join(invitation, folder, service, given, replaces=replaces)
        _print(joined, folder, service, as_json=prints_json)
        chooses_port = invitation.role is MemberRole.NODE and not service
        if chooses_port and (note := note_on_port(joined.member.options["dns"], is_given="dns" in given)):
            print_error(f"note: {note}")


def note_on_port(saved: Sequence[str], *, is_given: bool) -> Reason | None:
    """Says if a node without a service will answer at a port that its operator may not expect."""
    from_variable = os.environ.get("TRUNKLINE_DNS", "").split()
    addresses = from_variable or saved
    if any(address.endswith(f":{DNS_PORT}") for address in addresses):
        return None
    if from_variable:
        wanted = saved if is_given else [f"auto:{DNS_PORT}"]
        dns_options = " ".join(f"--dns {shell_word(address)}" for address in wanted)
        return Reason("joined_with_dns_variable", addresses=" ".join(addresses), options=dns_options)
    return None if is_given else Reason("joined_without_port_53", addresses=" ".join(addresses))


def _join_pieces(arguments: list[str]) -> list[str]:
    """Makes one argument of an invitation that was broken into several. A piece may look like an option."""
    start = next((index for index, argument in enumerate(arguments) if has_invitation(argument)), len(arguments))
    for end in range(start + 1, len(arguments) + 1):
        text = "".join(arguments[start:end])
        with suppress(Unauthorized):
            read_invitation(text)
            return [*arguments[:start], text, *arguments[end:]]
    return arguments


join_command.prepare_arguments = _join_pieces  # type: ignore[attr-defined]


def node_options(values: Mapping[str, Any]) -> dict[str, Any]:
    """The options that the user gave. Raises a usage error for a value with which a node would not start."""
    given = {name: value for name, value in values.items() if value}
    options.read_dns(given.get("dns", []))
    if "http" in given:
        options.read_http(given["http"])
    if "https" in given and options.read_listen(given["https"])[1] == 0:
        raise typer.BadParameter("--https needs a port from 1 to 65535, which the other nodes can rely on")
    if "advertise" in given and not _is_https_url(options.read_node_url("--advertise", given["advertise"])):
        raise typer.BadParameter("--advertise needs a URL with TLS, such as https://ns2.example.com:8443")
    return given


def _is_https_url(url: str) -> bool:
    try:
        return url.lower().startswith("https://") and port_of(url) > 0
    except ValueError:
        return False


def _text_of(words: Sequence[str]) -> str:
    """The text that has the invitation. A pasted invitation may have been broken into several words."""
    text = " ".join(words)
    if text == "-":
        return sys.stdin.buffer.read(MAX_TEXT).decode(errors="replace")
    try:
        with Path(text).open("rb") as file:
            return file.read(MAX_TEXT).decode(errors="replace")
    except OSError as error:
        if has_invitation(text):
            return text
        # The name is not repeated: it may be an invitation that has lost its beginning.
        raise Unauthorized(Reason("invitation_file_unreadable", error=str(error.strerror))) from None


def _service_for(role: MemberRole, state: Path | None, given: Mapping[str, Any]) -> Service | None:
    """The service that will run the member; None if there is none, or the user has chosen another state folder."""
    service = find_service(role)
    if service is None or (state and os.path.realpath(state) != os.path.realpath(service.state)):
        return None
    if os.geteuid() != 0:
        raise PrivilegeError(f"only root can start {service.unit}: run the command with sudo, or give another --state")
    variables = service.variables()
    words = [word.partition("=")[0] for word in variables.get("OPTIONS", "").split()]
    for name in given:
        if name in SET_BY_SERVICE:
            raise typer.BadParameter(f"{service.unit} sets --{name} itself: put it in {service.options_file} instead")
        if f"--{name}" in words or variables.get(f"TRUNKLINE_{name.upper()}"):
            raise typer.BadParameter(f"{service.options_file} sets --{name} too, and would win: remove it")
    return service


def _use_proxy_of(service: Service) -> None:
    """Replaces the proxy variables of this process with the service's, so that the join connects as the member will."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    os.environ.update({name: value for name, value in service.variables().items() if name.lower().endswith("_proxy")})


def _print(joined: Joined, folder: MemberFolder, service: Service | None, *, as_json: bool) -> None:
    member = joined.member
    command = f"trunkline {COMMANDS[member.role]} --state {shell_word(str(folder.path))}"
    for warning in joined.warnings:
        print_error(f"warning: {warning}")
    if as_json:
        result = {"name": member.name, "role": member.role, "url": member.options.get("advertise")}
        start = {"service": service.unit if service else None, "command": None if service else command}
        print_json({**result, **start, "warnings": [str(warning) for warning in joined.warnings]})
        return
    parts = [f"joined as {member.name}"]
    if not joined.warnings:
        url = member.options.get("advertise")
        parts.append(f"all nodes reach it at {url}" if url else "it reaches all nodes")
    if service:
        parts.append(f"{service.unit} is started")
    else:
        parts.append("restart it with:" if folder.has_running_node else "start it with:")
    print(escape("; ".join(parts)))
    if not service:
        print(escape(f"  {command}"))
