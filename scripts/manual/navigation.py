"""The menu of the site. It is read from the page of contents, so there is no second list to maintain."""

import re

from manual.pages import CONTENTS, README, Language, linked_source, markdown, site_path, translation

Menu = list[dict[str, "str | Menu"]]
"""As the generator reads it: each entry has a title, and a page or further entries."""

LINK = re.compile(r"\[([^]]+)\]\(([^)]+)\)")


def menu(language: Language) -> Menu:
    """The README, and a group of pages for each section of the contents."""
    contents = translation(CONTENTS, language)
    groups: Menu = [{"trunkline": str(site_path(README))}]
    for section in markdown(contents).split("\n## ")[1:]:
        part, _, links = section.partition("\n")
        pages: Menu = [{title: str(site_path(linked_source(contents, link)))} for title, link in LINK.findall(links)]
        groups.append({part: pages})
    return groups
