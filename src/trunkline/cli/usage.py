"""How commands and groups respond to wrong usage: with their help, or with an error in plain words."""

import re
from typing import Any

import typer
from typer.core import TyperCommand, TyperGroup

from trunkline.cli.help_text import help_text, usage_words
from trunkline.cli.plain_values import skip_needless_checks

CONTEXT_SETTINGS = {"help_option_names": ["-h", "--help"]}

_PLAIN_MESSAGES = (
    (r"^Value error, ", ""),
    (r"^Input should be a valid integer\b.*", "should be a whole number"),
    (r"^Input should be a valid number\b.*", "should be a number"),
    (r"^Input should be greater than or equal to (\S+)$", r"should be \1 or more"),
    (r"^Input should be less than or equal to (\S+)$", r"should be \1 or less"),
    (r"^Input ", ""),
)
"""Patterns of Pydantic's jargon, and what replaces them."""


class PlainCommand(TyperCommand):
    """A command with plain help, whose usage errors read like errors in documents.

    If its function has the attribute `prepare_arguments`, that changes the list of arguments before it is parsed.
    """

    def collect_usage_pieces(self, ctx: Any) -> list[str]:
        """The words after the command's name in the usage line of an error."""
        return usage_words(self)

    def format_help(self, ctx: Any, formatter: Any) -> None:
        """Writes the help."""
        formatter.write(help_text(self, ctx))

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Parses the arguments, and returns those that are left over. Raises BadParameter with a plain message."""
        skip_needless_checks(self.get_params(ctx))
        if prepare := getattr(self.callback, "prepare_arguments", None):
            args = prepare(args)
        refuses_extra = not (ctx.allow_extra_args or ctx.resilient_parsing)
        ctx.allow_extra_args = True  # they are refused below, with a remedy
        try:
            extra = super().parse_args(ctx, args)
        except typer.BadParameter as error:
            for pattern, replacement in _PLAIN_MESSAGES:
                error.message = re.sub(pattern, replacement, error.message or "")
            raise
        if extra and refuses_extra:
            ctx.fail(f"Got unexpected extra arguments ({' '.join(extra)}): put quotes around a text with spaces")
        return extra


class PlainGroup(TyperGroup):
    """A group of commands with plain help."""

    default_command = ""
    """The command that runs if the user names none. If it is empty, the help is printed instead."""

    def format_help(self, ctx: Any, formatter: Any) -> None:
        """Writes the help."""
        formatter.write(help_text(self, ctx))

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Parses the group's own options, and returns the arguments of its command."""
        skip_needless_checks(self.get_params(ctx))
        lacks_command = not args or (args[0].startswith("-") and args[0] not in ("--", *ctx.help_option_names))
        is_completing_command = ctx.resilient_parsing and not args
        if self.default_command and lacks_command and not is_completing_command:
            args = [self.default_command, *args]
        if not args and self.no_args_is_help and not ctx.resilient_parsing:
            typer.echo(ctx.get_help())
            raise typer.Exit(2)  # wrong usage
        return super().parse_args(ctx, args)


def group_of(about: str, default: str = "") -> typer.Typer:
    """A group of commands, still empty. The command `default` runs if the user names none."""

    class Group(PlainGroup):
        default_command = default

    return typer.Typer(
        cls=Group,
        help=about,
        no_args_is_help=True,
        add_completion=False,
        pretty_exceptions_enable=False,
        context_settings=CONTEXT_SETTINGS,
    )
