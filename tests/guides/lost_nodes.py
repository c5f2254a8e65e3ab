"""The recipe "All nodes are lost" of Backup and upgrades."""

import re

from tests.guides.hosts import Hosts
from tests.guides.pages import PAGES, Command
from tests.guides.reader import STATE

MAX_COMMANDS = 6


def recipe() -> list[Command]:
    commands = PAGES["backup-and-upgrades"].commands
    first = next(number for number, command in enumerate(commands) if command.text.startswith("trunkline restore"))
    last = next(number for number, command in enumerate(commands) if command.text == "trunkline doctor")
    assert last - first < MAX_COMMANDS
    return commands[first : last + 1]


def lose_all_nodes_and_restore(hosts: Hosts, backup: str, second_address: str) -> str:
    """Follows the recipe on two empty hosts, the first with the address of ns1. Returns what `restore` has printed."""
    hosts.lose("ns1")
    hosts.lose("ns2")
    hosts.add("ns1", "192.0.2.1", STATE)
    restore, *commands, join, doctor = recipe()
    reader = hosts.on("ns1")
    reader.run(f"cp {backup} {restore.text.split()[-1]}")
    restored = reader.run(restore.text).output
    assert restore.shows(restored)
    assert re.findall(r"^  (.*)", restored, re.MULTILINE) == [command.text for command in (*commands, doctor)]
    outputs = [reader.run(command.text).output for command in commands]
    assert join.text.removesuffix("…") in outputs[-1]
    hosts.join("ns2", second_address, outputs[-1])

    hosts.on("ns2").wait_for("trunkline show nodes | grep -c ' up .* same '", "2")
    hosts.on("ns2").run("trunkline set monitor web path=/restored --wait")
    hosts.on("ns1").wait_for("trunkline show nodes | grep -c ' up .* same '", "2")
    hosts.wait_for_agent("ns1", "ns2")
    hosts.fail_over_and_back("ns1", "ns2", with_alert=True)
    return restored
