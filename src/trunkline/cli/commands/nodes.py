"""The commands `trunkline nodes …`, for nodes that share documents."""

from collections import Counter
from collections.abc import Sequence
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.change_output import reasons_of
from trunkline.cli.commands.operations import authority
from trunkline.cli.errors import print_error
from trunkline.cli.hints import with_hints
from trunkline.cli.output import Output, count, table, time_cell, time_column
from trunkline.cli.session import Session, create_group
from trunkline.cli.titles import location_title
from trunkline.results.nodes import Member, Promoted, RolloutState
lazy from trunkline.cli.progress import progress_bar

NAMES = ("node", "nodes")
"""The arguments that make `trunkline show` list nodes, as in `trunkline show nodes`."""

SECRETS_REMAIN = (
    "Its disk still has the secrets of the store, among them the key of the CA. If you cannot erase that disk, "
    "run `trunkline nodes authority replace`: see docs/security.md."
)


def show_nodes(session: Session) -> None:
    """Show all nodes, and whether they use the same revision and give the same answers.

    For example: trunkline nodes list
    """
    nodes = session.client.nodes()
    session.print(nodes, _render(nodes))


def remove_node(session: Session, name: Annotated[str, typer.Argument(help="Name of the node.")]) -> None:
    """Remove a node that you have stopped, so that its location no longer counts, and revoke its tokens.

    For example: trunkline nodes remove ns3
    """
    with progress_bar(f"checking that {name} has stopped"):
        result = session.client.remove_node(name)
    session.print(result, [Text(f"node {result.name} is removed")])
    if not session.as_json:
        print_error(with_hints(SECRETS_REMAIN))


def promote(
    session: Session,
    name: Annotated[str, typer.Argument(help="Name of the node; default: the one that gets the command.")] = "",
    force: Annotated[
        bool, typer.Option("--force", help="Promote even without the writes of other nodes or the primary's consent.")
    ] = False,
) -> None:
    """Make a replica the primary: it decides about writes, and the other nodes follow it.

    If the primary is gone, run the command on the replica itself: it first copies the writes that other nodes have. A
    primary restored from an old backup takes their newer configuration; with --force, it keeps its own.

    For example: trunkline nodes promote ns2
    """
    promoted = session.client.promote_node(name, force=force)
    session.print(promoted, _render_promoted(promoted))


def _render_promoted(promoted: Promoted) -> Output:
    yield Text(f"{promoted.name} is the primary, from revision {promoted.revision} on")
    if promoted.replaced:
        text = (
            f"The node at {promoted.replaced} could not be reached. The new primary lacks the writes that only that "
            "node has; when it is back, it saves them in a file and reports that."
        )
        yield Text(text, "yellow")
    if promoted.silent:
        yield Text(f"{', '.join(promoted.silent)} could not be reached either; the same applies to them.", "yellow")


def _render(nodes: Sequence[Member]) -> Output:
    rows = table("node", "role", "state", "revision", "answers", "version", time_column("last contact"))
    newest_revision = max(node.published for node in nodes)
    reachable = [node for node in nodes if node.reachable]  # the others' digests are out of date
    comparable = [node for node in reachable if node.published == newest_revision and node.digest]
    digests = {node.digest for node in comparable}
    for node in nodes:
        last_contact = time_cell(node.heard) if node.heard else ""
        state = _state(node, newest_revision, same_answers=len(digests) < 2)
        answers = _answers(node, comparable)
        name = location_title(node.name, nodes)
        rows.add_row(name, node.role, state, str(node.published), answers, node.version, last_contact)
    yield rows
    yield from map(Text, reasons_of(nodes))
    if any(node.own_problems for node in nodes):
        yield Text(with_hints("`trunkline status` shows the problems"), "dim")


def _answers(node: Member, comparable: Sequence[Member]) -> str:
    """Whether a node gives the same answers as most of the comparable nodes. In a tie, the primary's are the usual."""
    if node not in comparable:
        return ""
    primary_first = sorted(comparable, key=lambda other: other.role != "primary")
    [(usual_digest, _)] = Counter(other.digest for other in primary_first).most_common(1)
    return "same" if node.digest == usual_digest else "different"


def _state(node: Member, newest_revision: int, *, same_answers: bool) -> Text:
    if not node.reachable:
        return Text("unreachable", "red")
    if node.heard is None:
        return Text("no status yet", "yellow")
    if node.rollout is RolloutState.HELD:
        return Text("held back", "red")
    if node.published < newest_revision:
        return Text(f"{newest_revision - node.published} revisions behind", "yellow")
    if not same_answers:
        return Text("answers differ", "red")
    if node.problems is None:
        return Text("up, problems unknown", "yellow")
    if problems := node.own_problems:
        color = "red" if any(problem.severity == "critical" for problem in problems) else "yellow"
        return Text(f"up, {count(len(problems), 'problem')}", color)
    return Text("up", "green")


commands = create_group(
    "Show and manage the nodes that share the configuration. To add one: `trunkline invite`.",
    {"list": show_nodes, "remove": remove_node, "promote": promote, "authority": authority},
)
