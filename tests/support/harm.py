"""For tests that take names off the air in passing."""

from collections.abc import Sequence

WRITING_COMMANDS = frozenset(
    {"apply", "set", "enable", "disable", "delete", "rename", "undo", "rollback", "override", "drain", "undrain"}
    | {"server add", "server set", "server remove", "scenario", "share", "unshare"}
)


def with_yes(arguments: Sequence[str]) -> list[str]:
    """The command, with --yes if it writes. An option --refuse-harm still holds."""
    is_writing = not WRITING_COMMANDS.isdisjoint([*arguments[:1], " ".join(arguments[:2])])
    return [*arguments, "--yes"] if is_writing else [*arguments]
