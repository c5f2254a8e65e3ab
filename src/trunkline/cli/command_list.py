"""The root of the command line: imports a command only when it is used, and lists all of them on one screen."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from importlib import import_module
from inspect import signature
from itertools import chain
from typing import Any

import typer
from typer.core import TyperCommand, TyperGroup

from trunkline.cli.usage import PlainCommand, group_of


@dataclass(frozen=True, slots=True)
class Entry:
    """A command in the list that `trunkline --help` prints."""

    about: str
    """A summary that fits on one line."""
    source: str
    """MODULE:NAME of the command's function, or of its group of subcommands."""


Groups = Mapping[str, Mapping[str, Entry]]
"""The commands by the title of their group, and then by their name."""


class LazyCommands(Mapping[str, Any]):
    """Commands by name, as Typer expects them. Each command is imported when it is first looked up."""

    def __init__(self, entries: Mapping[str, Entry], synonyms: Mapping[str, str]) -> None:
        self._sources = {name: entry.source for name, entry in entries.items()}
        self._sources |= {name: entries[command].source for name, command in synonyms.items()}
        self._hidden_names = synonyms.keys()
        self._imported: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        source = self._sources[name]
        if name not in self._imported:
            is_hidden = name in self._hidden_names
            self._imported[name] = _import_command(name, source, hidden=is_hidden)
        return self._imported[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._sources)

    def __len__(self) -> int:
        return len(self._sources)


def create_root_class(groups: Groups, synonyms: Mapping[str, str], about: str, details: str) -> type[TyperGroup]:
    """The class of a root command that has these groups. `synonyms` are other names of commands, and are not listed.

    `--help` prints the list of commands, followed by `details`. Without arguments, only the list is printed.
    """
    entries = dict(chain.from_iterable(group.items() for group in groups.values()))
    name_width = max(map(len, entries)) + 2

    class CommandList(TyperGroup):
        """Prints its help without the library Rich, whose import would take longer than the whole command."""

        def __init__(self, **settings: Any) -> None:
            super().__init__(**settings)
            self.commands = LazyCommands(entries, synonyms)  # type: ignore[assignment]

        def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
            """Lists the commands if there are no arguments."""
            if args or ctx.resilient_parsing:
                return super().parse_args(ctx, args)
            typer.echo(self._list(ctx), nl=False)
            raise typer.Exit(2)  # wrong usage

        def format_help(self, ctx: Any, formatter: Any) -> None:
            """Writes the list of commands, and the details."""
            formatter.write(f"{self._list(ctx)}\n{details}\n")

        def _list(self, ctx: Any) -> str:
            """The text that lists the groups, with a line for each command."""
            parts = [f"Usage: {ctx.command_path} COMMAND [ARGS]...\n{about}\n"]
            for title, group in groups.items():
                parts.append(typer.style(f"\n{title}\n", bold=True))
                parts += (f"  {name:<{name_width}}{entry.about}\n" for name, entry in group.items())
            parts.append(f"\nDetails and an example of each command: {ctx.command_path} COMMAND --help\n")
            return "".join(parts)

        def shell_complete(self, ctx: Any, incomplete: str) -> Any:
            """Completes the names of commands without importing them."""
            placeholders = [TyperCommand(name, help=entry.about) for name, entry in entries.items()]
            group = TyperGroup(name=self.name, commands=placeholders, params=self.params)
            return group.shell_complete(typer.Context(group), incomplete)

    return CommandList


def _import_command(name: str, source: str, *, hidden: bool) -> Any:
    from trunkline.cli.session import add_command  # slow to import

    module, _, attribute = source.partition(":")
    command: typer.Typer | Callable[..., None] = getattr(import_module(module), attribute)
    if isinstance(command, typer.Typer):
        group = typer.main.get_group(command)  # unlike get_command, this keeps a group that has only one command
        group.name = name
        return group
    app = group_of("")
    if "session" in signature(command).parameters:
        add_command(app, command, name, hidden=hidden)
    else:
        app.command(name, cls=PlainCommand, hidden=hidden)(command)
    return typer.main.get_command(app)
