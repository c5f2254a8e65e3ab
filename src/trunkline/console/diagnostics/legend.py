"""Letters, colours and names of answers, and their legend."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from string import ascii_uppercase

from trunkline.console.console_state import ConsoleState
from trunkline.console.drafts.draft import members
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.markup import Markup, html_tag, item, span
from trunkline.results.diagnostics import ProbeRow

NOERROR = "NOERROR"

COLORS = 8
"""Colours in the style sheet. They repeat; letters do not."""


class AnswerLetters:
    """Answer → letter. Answers keep their letters, so that colours change only where the answer does."""

    def __init__(self) -> None:
        self._numbers: dict[str, int] = {}

    def add(self, answers: Iterable[str]) -> None:
        """Gives letters to new answers, the most frequent first."""
        for answer, _ in Counter(answers).most_common():
            self._numbers.setdefault(answer, len(self._numbers))

    def letter(self, answer: str) -> str:
        """A to Z, then A2 and so on. Raises KeyError for an unknown answer."""
        cycle, index = divmod(self._numbers[answer], len(ascii_uppercase))
        return ascii_uppercase[index] + (str(cycle + 1) if cycle else "")

    def css_class(self, answer: str) -> str:
        """The class in the style sheet."""
        return f"answer-{self._numbers[answer] % COLORS}"

    def badge(self, answer: str) -> Markup:
        """The letter in its colour."""
        return span(self.letter(answer), f"letter {self.css_class(answer)}")


def legend(t: Translator, letters: AnswerLetters, answers: Iterable[str], names: Mapping[str, str]) -> Iterator[Markup]:
    """Items with letter, answer, names of the addresses, and number of lines. `answers` has one for each line; `names`
    is endpoint → name of the address."""
    for answer, count in Counter(answers).most_common():
        name = ", ".join(names[one] for one in answer.split(", ") if one in names)
        texts = span(answer or t("no records"), "answer"), span(name, "quiet") if name else ""
        yield item(letters.badge(answer), *texts, html_tag("strong", {}, t("{count} lines", count=count)))


def answer_text(row: ProbeRow) -> str:
    """The answer as a text: sorted addresses, because rotation changes their order, or the error code."""
    if row.answer:
        return ", ".join(sorted(row.answer))
    return "" if row.rcode == NOERROR else row.rcode


async def read_names(ctx: PageContext, access_domains: Iterable[str]) -> ConsoleState:
    """A state with the addresses of these access domains, for `names_by_endpoint`. Raises TrunklineError."""
    return await ctx.call(ctx.feed.reader.documents, ctx.state, {("access_domain", key) for key in access_domains})


def names_by_endpoint(state: ConsoleState, name: str = "", type: str = "A") -> Mapping[str, str]:
    """Endpoint → name of its address. If there are several, those that this access domain uses, else all of them."""
    pools = members(state.documents.get(("access_domain", f"{name}/{type}")))
    used = {address for pool in pools for _, address in members(state.documents.get(pool))}
    found = defaultdict[str, list[str]](list)
    for row in state.addresses:
        found[row.endpoint].append(row.name)
    return {endpoint: " / ".join([one for one in names if one in used] or names) for endpoint, names in found.items()}
