"""The menu of the site. It is the table of pages in the README, so there is no second list to maintain."""

from __future__ import annotations

import re

from manual.pages import README, ROOT, Language, SiteError, linked_source, site_path, translation

Menu = list[dict[str, "str | Menu"]]
"""As the generator reads it: each entry has a title, and a page or further entries."""

LINK = re.compile(r"\[([^]]+)\]\(([^)]+)\)")
TABLE = re.compile(r"(?:^\| \*\*.*\n)+", re.MULTILINE)
"""The rows of the table of pages. Each has the title of a part in bold, and then the links to its pages."""


def menu(language: Language) -> Menu:
    """The README itself, and a group of pages for each row of its table."""
    readme = translation(README, language)
    table = TABLE.search((ROOT / readme).read_text(encoding="utf-8"))
    if not table:
        raise SiteError(f"{readme} has no table of pages, whose rows begin with the title of a part in bold")
    groups: Menu = [{"trunkline": str(site_path(README))}]
    for row in table[0].splitlines():
        part, pages = (cell.strip() for cell in row.split("|")[1:3])
        groups.append({part.strip("*"): _entries(pages)})
    return groups


def _entries(cell: str) -> Menu:
    return [{title: str(site_path(linked_source(README, link)))} for title, link in LINK.findall(cell)]
