"""The commands, in the groups of `trunkline --help`. This module imports no command or library, so it loads fast."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple


class Entry(NamedTuple):
    """A command in the list that `trunkline --help` prints."""

    about: str
    """A summary that fits on one line."""
    source: str
    """MODULE:NAME of the command's function, or of its group of subcommands."""


Groups = Mapping[str, Mapping[str, Entry]]
"""The commands by the title of their group, and then by their name."""


COMMANDS: Groups = {
    "Inspect": {
        "status": Entry("Show what is wrong now, and who is affected", "trunkline.cli.commands.status:status"),
        "doctor": Entry("Show what will go wrong in production, and the fixes", "trunkline.cli.commands.doctor:doctor"),
        "show": Entry("Show the node, all objects of a kind, or one object", "trunkline.cli.commands.show:show"),
        "explain": Entry("Show how the answer for a client is chosen", "trunkline.cli.commands.explain:explain"),
        "probe": Entry("Query the node as a client on each line", "trunkline.cli.commands.explain:probe"),
        "simulate": Entry(
            "Show which answers would change if addresses failed", "trunkline.cli.commands.explain:simulate"
        ),
        "references": Entry("Show which objects depend on an object", "trunkline.cli.commands.explain:references"),
        "history": Entry("Show who changed what, when and why", "trunkline.cli.commands.log:history"),
        "log": Entry("Show what happened: changes, health, answers and alerts", "trunkline.cli.commands.log:commands"),
        "lines": Entry(
            "Show and change which networks are on which line", "trunkline.cli.commands.line_table:commands"
        ),
        "summary": Entry("Show the numbers of objects and health checks", "trunkline.cli.commands.status:summary"),
    },
    "Change": {
        "plan": Entry("Show what apply would change", "trunkline.cli.commands.apply:plan"),
        "apply": Entry("Create or replace objects from files", "trunkline.cli.commands.apply:apply"),
        "set": Entry(
            "Change single fields of an object or the settings", "trunkline.cli.commands.set_fields:set_fields"
        ),
        "export": Entry("Print the configuration as YAML", "trunkline.cli.commands.export:export"),
        "scenario": Entry("Create the objects of a common set-up", "trunkline.cli.commands.scenario:scenario"),
        "enable": Entry("Enable an access domain, a pool or an address", "trunkline.cli.commands.edit:enable"),
        "disable": Entry("Disable an access domain, a pool or an address", "trunkline.cli.commands.edit:disable"),
        "rename": Entry("Rename an object, and all references to it", "trunkline.cli.commands.edit:rename"),
        "delete": Entry("Delete an object", "trunkline.cli.commands.edit:delete"),
        "rollback": Entry("Restore the configuration of an earlier revision", "trunkline.cli.commands.edit:rollback"),
        "undo": Entry("Undo one revision, and keep the later ones", "trunkline.cli.commands.edit:undo"),
    },
    "Operate": {
        "drain": Entry("Take addresses out of the answers, now or later", "trunkline.cli.commands.drain:drain"),
        "undrain": Entry("Put addresses back, or cancel planned maintenance", "trunkline.cli.commands.undrain:undrain"),
        "silence": Entry("Stop the alerts about a known failure for a time", "trunkline.cli.commands.silence:silence"),
        "unsilence": Entry("End a silence", "trunkline.cli.commands.silence:unsilence"),
        "drill": Entry("Test a failover: take a server out for a while", "trunkline.cli.commands.drill:drill"),
        "override": Entry("Force an address up or down", "trunkline.cli.commands.edit:override"),
        "brake": Entry("Show or release changes of answers that are held", "trunkline.cli.commands.operations:brake"),
        "invite": Entry("Print the command that adds a node or an agent", "trunkline.cli.commands.invite:commands"),
        "nodes": Entry("Show and remove nodes that share the configuration", "trunkline.cli.commands.nodes:commands"),
        "promote": Entry("Make a replica the primary", "trunkline.cli.commands.nodes:promote"),
        "token": Entry("Create, list and revoke tokens", "trunkline.cli.commands.token:commands"),
        "login": Entry("Sign in with your company's identity provider", "trunkline.cli.commands.login:login"),
        "logout": Entry("End the sign-in of this terminal", "trunkline.cli.commands.login:logout"),
        "alerts": Entry("Send a test alert", "trunkline.cli.commands.operations:alerts"),
        "zone": Entry(
            "Check or transfer a zone, or delete records from dynamic updates", "trunkline.cli.commands.zone:commands"
        ),
        "dnssec": Entry(
            "Show a signed zone's DS record, move the zone, or roll its key", "trunkline.cli.commands.zone:dnssec"
        ),
        "cookies": Entry(
            "Show the state of DNS cookies, or replace their secret", "trunkline.cli.commands.operations:cookies"
        ),
        "authority": Entry(
            "Print or replace the authority that signs the nodes' certificates",
            "trunkline.cli.commands.operations:authority",
        ),
        "healthcheck": Entry(
            "Test whether the node answers queries, for containers", "trunkline.cli.commands.operations:healthcheck"
        ),
    },
    "Run": {},
}
"""The commands by group. Each has a summary that fits on one line, and the MODULE:NAME from which it is imported."""


def all_groups(local: Groups) -> Groups:
    """The commands that use a node's API, merged group by group with the commands of `local`, which need no node."""
    return {title: {**commands, **local.get(title, {})} for title, commands in COMMANDS.items()}


def entries_of(groups: Groups) -> dict[str, Entry]:
    """The commands of all groups by name."""
    return {name: entry for group in groups.values() for name, entry in group.items()}
