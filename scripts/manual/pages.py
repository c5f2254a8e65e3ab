"""The pages of the site: the README and all that it links to, directly or not.

A *source* is the path of a file or folder in the repository. A page has the same address in both languages, so it is
known by its English source. Where a translation is missing, the Chinese site has the English text.
"""

import os
import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
README = Path("README.md")
CHINESE_README = Path("README.zh-CN.md")
SECURITY_POLICY = Path("SECURITY.md")
DOCS = Path("docs")
CHINESE_DOCS = DOCS / "zh-CN"
CONTENTS = DOCS / "contents.md"
REFERENCE = DOCS / "reference"
COPIED = (".png", ".svg", ".json", ".csv")
"""Pictures and files for programs. They become no pages, so the search does not find them."""

GENERATED = "<!-- Written by `make docs`; change the code, not this file. -->\n"
"""The first line of a generated page."""

CODE_BLOCK = re.compile(r"^ *(?P<fence>`{3,}).*?^ *(?P=fence)$", re.DOTALL | re.MULTILINE)
LINK = r"""(?P<before>\]\(|<img src=")(?!https?:|mailto:)(?P<file>[^)"#\s]+)(?P<anchor>#[^)\s]*)?"""
CODE_OR_LINK = re.compile(rf"{CODE_BLOCK.pattern}|`[^`\n]*`|{LINK}", CODE_BLOCK.flags)
"""Code is matched only so that what looks like a link in it stays as it is."""

LANGUAGE_LINKS = re.compile(r"^(English \| \[简体中文\]\(.*\)|\[English\]\(.*\) \| 简体中文)\n", re.MULTILINE)
"""The line of each guide that leads to the other language. The site has a switch in its header instead."""

HEADING = re.compile(r"^#+ (.*)$", re.MULTILINE)
NOT_IN_SEARCH = "---\nsearch:\n  exclude: true\n---\n"


class SiteError(Exception):
    """The site cannot be built. The message says why."""


@dataclass(frozen=True)
class Language:
    """`folder` is where its pages are in the site."""

    code: str
    name: str
    folder: str


ENGLISH = Language("en", "English", "")
CHINESE = Language("zh", "简体中文", "zh-CN")
LANGUAGES = (ENGLISH, CHINESE)


def translation(source: Path, language: Language) -> Path:
    """The file that has the text of a page in this language."""
    if language is ENGLISH:
        return source
    if source == README:
        return CHINESE_README
    if not source.is_relative_to(DOCS):
        return source
    chinese = CHINESE_DOCS / source.relative_to(DOCS)
    return chinese if (ROOT / chinese).is_file() else source


def is_generated(file: Path) -> bool:
    """Whether `make docs` writes this page."""
    return (ROOT / file).read_text(encoding="utf-8").startswith(GENERATED)


def hand_written_pages() -> list[Path]:
    """The guides, and the pages of the reference that are not generated. Each must have a translation."""
    pages = (path.relative_to(ROOT) for folder in (DOCS, REFERENCE) for path in sorted((ROOT / folder).glob("*.md")))
    return [page for page in pages if not is_generated(page)]


def linked_source(file: Path, link: str) -> Path:
    """The English source that a link in this file leads to."""
    folder = file if (ROOT / file).is_dir() else file.parent
    target = Path(os.path.normpath(folder / link))
    if target.parts[:1] == ("..",) or not (ROOT / target).exists():
        raise SiteError(f"{file} links to {link}, which is not in the repository")
    if target == CHINESE_README:
        return README
    if target.is_relative_to(CHINESE_DOCS):
        return DOCS / target.relative_to(CHINESE_DOCS)
    return target / README if (ROOT / target / README).is_file() else target


def site_path(source: Path) -> Path:
    """Where the generator finds the page or copied file, below the folder of its language."""
    path = source.relative_to(DOCS) if source.is_relative_to(DOCS) else source
    if source.suffix in COPIED:
        return path
    if source == SECURITY_POLICY:  # the guide docs/security.md has its name
        return Path("security-policy.md")
    if source.name == README.name:
        return path.with_name("index.md")
    if (ROOT / source).is_dir():
        return path / "index.md"
    if source.suffix == ".md":
        return path.with_name(path.name.lower())
    return Path("files", *(part.replace(".", "-") for part in path.parts)).with_suffix(".md")


def markdown(file: Path) -> str:
    """The text of a page. That of a folder lists its files, and any other file is shown as code."""
    if (ROOT / file).is_dir():
        names = sorted(path.name for path in (ROOT / file).iterdir() if path.is_file())
        entries = "".join(f"- [{title(file / name)}]({name})\n" for name in names)
        return f"# {file.name.capitalize()}\n\n{entries}"
    text = (ROOT / file).read_text(encoding="utf-8")
    if file.suffix == ".md":
        return LANGUAGE_LINKS.sub("", text)
    return f"{NOT_IN_SEARCH}# `{file}`\n\n````{file.suffix.lstrip('.') or 'text'}\n{text.rstrip()}\n````\n"


def title(file: Path) -> str:
    headings: list[str] = HEADING.findall(markdown(file))
    return headings[0]


def anchors(file: Path) -> list[str]:
    """The anchors of the headings of a page, as GitHub spells them."""
    prose = CODE_BLOCK.sub("", markdown(file))
    return ["#" + re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in HEADING.findall(prose)]


def links(file: Path) -> list[str]:
    """The relative targets of the links of a page, without anchors."""
    return [match["file"] for match in CODE_OR_LINK.finditer(markdown(file)) if match["file"]]


def all_sources() -> set[Path]:
    """The README, and what its links lead to in either language, to any depth."""
    sources = {README}
    unread = [README]
    while unread:
        source = unread.pop()
        files = {translation(source, language) for language in LANGUAGES}
        new_sources = {linked_source(file, link) for file in files for link in links(file)} - sources
        sources |= new_sources
        unread += [target for target in new_sources if target.suffix not in COPIED]
    return sources


def page_text(source: Path, language: Language) -> str:
    """The page as the generator reads it, with links to the other pages of its language."""
    file = translation(source, language)

    def link_in_site(match: re.Match[str]) -> str:
        if not match["file"]:
            return match[0]
        target = linked_source(file, match["file"])
        anchor = match["anchor"] or ""
        if anchor:
            anchor = _translated_anchor(anchor, target, language)
        return match["before"] + os.path.relpath(site_path(target), site_path(source).parent) + anchor

    text = CODE_OR_LINK.sub(link_in_site, markdown(file))
    return re.sub(r"^\|.*\\\|.*$", _without_escapes_in_code, text, flags=re.MULTILINE)


def _translated_anchor(anchor: str, source: Path, language: Language) -> str:
    """For an English anchor, that of the heading at the same position in the translation; none if headings differ."""
    english = anchors(source)
    translated = anchors(translation(source, language))
    if anchor not in english:
        return anchor  # it is translated already, or the generator reports it
    return translated[english.index(anchor)] if len(translated) == len(english) else ""


def _without_escapes_in_code(row: re.Match[str]) -> str:
    """GitHub needs a backslash before a bar in a table's code spans, and the generator would show that backslash."""
    return re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), row[0])
