"""How commands and groups respond to wrong usage: with their help, or with an error in plain words."""

from __future__ import annotations

import re
from typing import Any

import typer
from typer.core import TyperCommand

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
    """A command whose usage errors read like errors in documents."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        """Parses the arguments, and returns those that are left over. Raises BadParameter with a plain message."""
        try:
            return super().parse_args(ctx, args)
        except typer.BadParameter as error:
            for pattern, replacement in _PLAIN_MESSAGES:
                error.message = re.sub(pattern, replacement, error.message or "")
            raise


def group_of(about: str) -> typer.Typer:
    """A group of commands, still empty."""
    return typer.Typer(
        help=about,
        no_args_is_help=True,
        add_completion=False,
        pretty_exceptions_enable=False,
        context_settings=CONTEXT_SETTINGS,
    )
