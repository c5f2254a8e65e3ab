"""The commands of a page with their shown output, and the files that it shows."""

import re
from dataclasses import dataclass
from pathlib import Path

from manual.pages import README, REFERENCE, hand_written_pages

ROOT = Path(__file__).parents[2]
BLOCK = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.DOTALL | re.MULTILINE)
SHELL = ("sh", "console")
"""Languages of blocks with commands. In `console` they follow a prompt, and the other lines are their output."""

PYTHON = "pycon"
"""A session in Python, which tests/api/test_client_forms.py runs."""

FILES = ("yaml", "json", "ini", "lua", "python", "text")
OMITTED = "…"
"""In shown output: any text, or as a whole line any number of lines."""

VARIABLE = (
    r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d( UTC([+-][\d:]+)?)?",
    r"\(UTC[^)]*\) *",
    r"(?<=revision )\d+",
    r"\d+ \w+(?= ago$)",
    r"(?<=trunkline undo )\d+",
    r"(?<=down for )[^:]+",
    r"(?<=after )[\d.]+ s",
    r"(?<=id: )\d+",
    r"[\d.]+(?= % (server-|of these clients))",
)
"""What differs from one run or reader to the next: times, revisions, durations, the IDs of DNS messages, and shares,
which follow from measured queries."""

IPV6 = re.compile(r"[, ]2001:db8::\w+|^trunkline set pool '\w+ AAAA .*\n", re.MULTILINE)
"""An IPv6 address in a command, or a command for a pool with such addresses."""

SLOW_RESPONSE = re.compile(r"^waiting for http.+ \.\.\.\n", re.MULTILINE)
"""What a command prints if the node takes long to respond, as on a busy machine. Pages do not show it."""


@dataclass(frozen=True)
class Command:
    """`text` includes its comment; `output` is None if the page shows none."""

    text: str
    output: str | None = None

    def shows(self, actual: str) -> bool:
        """Whether the page agrees with this output."""
        if self.output is None:
            return True
        pattern = "".join(
            r"(.*\n)*" if line == OMITTED else ".*".join(map(re.escape, line.split(OMITTED))) + r"\n"
            for line in _masked(self.output).splitlines()
        )
        return re.fullmatch(pattern, _masked(SLOW_RESPONSE.sub("", actual))) is not None


@dataclass(frozen=True)
class Page:
    """`blocks` has the language and the text of each code block."""

    name: str
    blocks: tuple[tuple[str, str], ...]

    @classmethod
    def of(cls, name: str, text: str) -> Page:
        return cls(name, tuple(BLOCK.findall(text)))

    @property
    def commands(self) -> list[Command]:
        return [command for language, text in self.blocks if language in SHELL for command in _commands(language, text)]

    @property
    def has_ipv6(self) -> bool:
        return any(IPV6.search(text) for _, text in self.blocks)

    def without_ipv6(self) -> Page:
        """The page for a reader whose servers have only IPv4."""
        return Page(self.name, tuple((language, IPV6.sub("", text)) for language, text in self.blocks))

    def with_sites(self) -> Page:
        """Going live for a reader who follows its notes for sites."""
        (sites,) = re.findall(r"`(--site [^`]+)`", (ROOT / "docs/going-live.md").read_text())
        edits = {
            r"places:\n(  - .*\n)+": "",
            "beijing shanghai guangzhou": "third",
            "multi-isp": "nearest-site",
            r"--mobile .* --unicom \S+": sites,
            "mobile-1": "frankfurt-1",
        }
        blocks = self.blocks
        for pattern, replacement in edits.items():
            blocks = tuple((language, re.sub(pattern, replacement, text)) for language, text in blocks)
        return Page(self.name, blocks)

    def files(self, language: str = "yaml") -> list[str]:
        return [text for block_language, text in self.blocks if block_language == language]


def _commands(language: str, block: str) -> list[Command]:
    if language == "sh":
        return [Command(text) for text in re.split(r"(?<!\\)\n", block) if text]
    before, *prompted = re.split(r"^\$ ", block, flags=re.MULTILINE)
    assert not before, f"a console block begins without a prompt: {before}"
    return [Command(*re.split(r"(?<!\\)\n", part, maxsplit=1)) for part in prompted]


def _masked(output: str) -> str:
    return "".join(re.sub("|".join(VARIABLE), "#", line).rstrip() + "\n" for line in output.splitlines())


def _name(page: Path) -> str:
    """The name of the file, with a prefix for a page of the reference that has the name of a guide."""
    is_taken = page.parent == REFERENCE and (ROOT / "docs" / page.name).exists()
    return f"reference-{page.stem}" if is_taken else page.stem


PAGE_FILES = [README, *hand_written_pages(), REFERENCE / "api.md"]
PAGES = {_name(path): Page.of(_name(path), (ROOT / path).read_text()) for path in PAGE_FILES}
