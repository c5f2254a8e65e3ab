"""The texts of all reasons, one module for each topic. `reasons.catalogue` finds every module in this folder.

A module has a dictionary `TEXTS`, from the code of a reason to its `Text`. Programs know reasons by their codes, so a
code stays as it is once it has been released.
"""

from typing import NamedTuple


class Text(NamedTuple):
    """The templates of one reason, in English and in Chinese.

    Both have the same parameters. `reason.form_of` describes the syntax; " | " separates the message from the remedy.
    """

    en: str
    zh: str = ""
    """Without it, the English template is shown, and `make translations` lists the reason."""
