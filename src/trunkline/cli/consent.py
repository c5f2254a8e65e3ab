"""The options with which a command confirms harm."""

import os
import sys
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Annotated, TypeGuard

import typer

lazy from trunkline.documents.values.dns_name import normalize_name
lazy from trunkline.documents.values.words import items_of
lazy from trunkline.results.harm import Harm

Yes = Annotated[bool, typer.Option("--yes", "-y", help="Accept all harm: names may stop working, or settings be lost.")]
AcceptLoss = Annotated[
    list[str] | None,
    typer.Option(
        "--accept-loss", metavar="NAME,…", help="These names may stop working; other harm is still not accepted."
    ),
]
AcceptHarm = Annotated[
    str,
    typer.Option(
        "--accept-harm",
        metavar="DIGEST",
        help="Accept only the harm whose digest a refusal has named.",
        show_default=False,
    ),
]
RefuseHarm = Annotated[
    bool, typer.Option("--refuse-harm", help="Ask nothing; exit code 14 for any harm that --accept-loss does not name.")
]


@dataclass(frozen=True)
class Consent:
    """The harm that the user accepts in advance. A command with a parameter `consent` gets these fields as options."""

    yes: Yes = False
    accept_loss: AcceptLoss = None
    accept_harm: AcceptHarm = ""
    refuse_harm: RefuseHarm = False

    @property
    def accepts_all(self) -> bool:
        """Whether no harm stops the command."""
        return self.yes and not self.refuse_harm

    @property
    def asks(self) -> bool:
        """Whether the user is asked about further harm."""
        return not (self.yes or self.refuse_harm) and is_interactive()

    @property
    def refuses(self) -> bool:
        """Whether further harm is refused without a question."""
        return not (self.accepts_all or self.asks)

    @cached_property
    def names(self) -> list[str]:
        """The names that may be lost. Raises a usage error for a text that is no name."""
        if not self.accept_loss:
            return []
        try:
            return [normalize_name(name) for text in self.accept_loss for name in items_of(text)]
        except ValueError as error:
            raise typer.BadParameter(str(error), param_hint="--accept-loss") from None

    def lacks(self, harm: Harm | None) -> TypeGuard[Harm]:
        """Whether there is harm beyond what is accepted by name or by digest."""
        return harm is not None and not (harm.is_only_to(self.names) or harm.has_digest(self.accept_harm))


def is_interactive() -> bool:
    """Whether a user sees the output and can answer. A background job would be stopped if it read the terminal."""
    if not all(stream and stream.isatty() for stream in (sys.stdin, sys.stdout, sys.stderr)):
        return False
    with suppress(OSError):  # a terminal that does not control this process has no foreground
        return os.tcgetpgrp(sys.stdin.fileno()) == os.getpgrp()
    return True
