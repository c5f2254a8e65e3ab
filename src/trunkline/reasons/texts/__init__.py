"""The texts of all reasons, one module for each topic. `reasons.catalogue` finds every module in this folder.

A module has a dictionary `TEXTS`, from the code of a reason to its `Text`. Programs know reasons by their codes, so a
code stays as it is once it has been released.
"""

from typing import NamedTuple


class Text(NamedTuple):
    """The templates of one reason, in English and in Chinese.

    Both have the same parameters. `reason.form_of` describes the syntax; " | " separates the message from the remedy.

    The console shows a problem as a title with an outcome below it. The title ends at the first separator between
    `‹` and `›`, as in `{cause}‹: ›no answer changes`. Everywhere else, the separator is shown without these marks.

    The console leaves out what stands between `«` and `»`: commands, their options, and paths of the API. Of
    ``«`trunkline show nodes`¦the page Nodes and agents»`` it shows the second part, and all others show the first.
    """

    en: str
    zh: str = ""
    """Without it, the English template is shown, and `make translations` lists the reason."""
    cause_apart: bool = False
    """Whether the console takes the optional `cause` out of a title, and shows it below."""
