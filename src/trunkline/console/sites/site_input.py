"""Suggestions for an input that takes a site."""

from collections.abc import Sequence

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import suggest
from trunkline.console.parts.formatting import site_name
from trunkline.documents.sites import known_sites
from trunkline.documents.values.words import has_words

MAX_SUGGESTED_SITES = 20


def suggest_sites(t: Translator, text_input: ui.input) -> ui.input:
    """Makes the input suggest sites, and say in place of its hint how the text is understood. Returns the input."""
    hint = text_input.props.get("hint", "")

    def show_meaning() -> None:
        try:
            text_input.props["hint"] = site_name(t, text_input.value or "")
        except ValueError:
            text_input.props["hint"] = hint

    async def matching_sites(typed: str) -> Sequence[str]:
        is_chinese = not typed.isascii() if typed else t.language == "zh"  # browsers hide what lacks the typed text
        names = (site.zh if is_chinese else site.name for site in known_sites())
        return [name for name in names if has_words(name, typed)][:MAX_SUGGESTED_SITES]

    show_meaning()
    return suggest(text_input, matching_sites).on_value_change(show_meaning)
