"""Creates the command line from the list of commands."""

from collections.abc import Mapping
from typing import Annotated

import typer

from trunkline import __version__
from trunkline.cli.command_table import Groups, all_groups
from trunkline.cli.errors import EXIT_CODES
from trunkline.cli.help_text import SHARED_OPTIONS, parameter_rows, section
from trunkline.cli.root_command import create_root_class
from trunkline.cli.usage import CONTEXT_SETTINGS
lazy from trunkline.cli.session import shared_options

ABOUT = "Authoritative DNS: each user gets a healthy address, by carrier or nearest site."

SYNONYMS: Mapping[str, str] = {"get": "show", "list": "show", "ls": "show"}
"""Names that users of other tools type. `--help` does not list them."""

ROOT_OPTIONS = (
    ("--version", "Show the version, as `trunkline version` does."),
    ("--help, -h", "Show this help; after a command, the help of that command."),
    ("--install-completion", "Complete commands and names in this shell."),
    ("--show-completion", "Print what that adds to the shell's settings."),
)


def create_cli(local: Groups | None = None) -> typer.Typer:
    """The command line with all commands that use a node's API. `local` adds commands that need no node."""
    groups = all_groups(local or {})
    root_class = create_root_class(groups, SYNONYMS, ABOUT, _details)
    app = typer.Typer(cls=root_class, pretty_exceptions_enable=False, context_settings=CONTEXT_SETTINGS)
    app.callback()(root_options)
    return app


def _details() -> str:
    """What `trunkline --help` prints below the commands."""
    sections = [
        section(f"{SHARED_OPTIONS}, after any command that uses a node", parameter_rows(shared_options())),
        section("Options without a command", ROOT_OPTIONS),
        section("Exit codes", [(f"{code:>2}", meaning) for code, meaning in EXIT_CODES.items()]),
    ]
    return "\n\n".join(sections)


def version() -> None:
    """Show the version of this command. `trunkline show nodes` shows the versions of the nodes.

    For example: trunkline version
    """
    print(f"trunkline {__version__}")


def _show_version(is_requested: bool) -> None:
    if is_requested:
        version()
        raise typer.Exit


def root_options(
    show_version: Annotated[
        bool, typer.Option("--version", help="Show the version.", is_eager=True, callback=_show_version)
    ] = False,
) -> None:
    """The options of `trunkline` without a command, such as `trunkline --version`."""
