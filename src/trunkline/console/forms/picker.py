"""An input with suggestions; the chosen suggestion is added to a list. It follows the ARIA pattern for comboboxes."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, named
from trunkline.documents.values.words import items_of
from trunkline.errors import TrunklineError

ON_KEY = """(event) => {
  if (event.isComposing) return;
  const input = event.target;
  const options = [...input.parentElement.querySelectorAll("[role=option]")];
  const selected = options.findIndex((option) => option.ariaSelected === "true");
  const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
  if (event.key === "Enter") {
    const isChosen = selected >= 0 && input.getAttribute("aria-activedescendant") === options[selected].id;
    if (isChosen || input.value.trim()) emit("enter", input.value, isChosen ? options[selected].dataset.value : "");
    input.value = "";
    input.removeAttribute("aria-activedescendant");
  } else if (step && options.length) {
    const start = selected < 0 && step < 0 ? 0 : selected;  /* without a selection, ArrowUp goes to the last option */
    const next = options.at((start + step) % options.length);
    options.forEach((option) => { option.ariaSelected = (option === next); });
    input.setAttribute("aria-activedescendant", next.id);
    next.scrollIntoView({block: "nearest"});
  } else if (step) emit("open", input.value, "");
  else if (event.key === "Escape" && options.length) { emit("close", input.value, ""); event.stopPropagation(); }
  else return;
  event.preventDefault();
}"""
"""Handles the keys. If the user has moved to an option with the arrow keys, Enter sends that option. Otherwise Enter
sends the typed text, and not the first suggestion, because that suggestion may still belong to an earlier text.

While an input method composes characters, the keys are left to the input method."""

ON_INPUT = '({target}) => { target.removeAttribute("aria-activedescendant"); emit("open", target.value, ""); }'

ON_OPTION_CLICK = """(event) => {
  event.preventDefault();
  const option = event.target.closest("[role=option]"), input = event.currentTarget.parentElement.firstElementChild;
  if (option) { emit("enter", input.value, option.dataset.value); input.value = ""; }
}"""
"""Sends the clicked option. The input keeps the keyboard focus."""


class Option(NamedTuple):
    """A suggestion. Choosing it adds `value`. `is_exact` says that the typed text is the suggestion's complete name."""

    value: str
    label: str
    detail: str = ""
    is_exact: bool = False


class Picker:
    """An input with suggestions. `suggest` returns the options for a text, the best first.

    Enter adds the best option. If the text is a list with commas, Enter adds one option for each item. If no option
    matches, or several match exactly, the text stays in the input, and a message below the input says why.
    """

    def __init__(
        self,
        t: Translator,
        label: str,
        suggest: Callable[[str], Awaitable[Sequence[Option]]],
        add: Callable[[str], Awaitable[None]],
        placeholder: str = "",
    ) -> None:
        self._t = t
        self._suggest = suggest
        self._add = add
        self._text = ""
        self._is_open = False
        self._adding = asyncio.Lock()
        self._refresh = RefreshTask(self._show_suggestions)
        with ui.element("div").classes("picker"):
            self.input = named(ui.element("input"), label).classes("input")
            self._error = Text("p", "", "refused").props("role=alert")
            self._list = named(MarkupElement("ul"), t("Results")).props("role=listbox tabindex=-1")
        self.input.props("role=combobox autocomplete=off spellcheck=false aria-autocomplete=list aria-expanded=false")
        self.input.props["placeholder"] = placeholder or label
        self.input.props.update({"aria-controls": self._list.html_id, "aria-describedby": self._error.html_id})
        for element, event, script in (
            (self.input, "keydown", ON_KEY),
            (self.input, "input", ON_INPUT),
            (self.input, "click", ON_INPUT),
            (self._list, "mousedown", ON_OPTION_CLICK),
        ):
            element.on(event, lambda sent: self._receive(*sent.args), js_handler=script)

    async def finish(self) -> bool:
        """Adds the typed text if it names an option exactly; call this before the form is saved. Returns False if text
        remains in the input."""
        async with self._adding:
            if not self._text.strip():
                return True
            return await self._enter(self._text, must_be_exact=True)

    async def _receive(self, action: str, text: str, chosen: str) -> None:
        """Handles an event from the scripts. `action` is "enter", "open" or "close". `text` is the input's content, and
        `chosen` is the value of the option that the user picked, or empty."""
        self._text = "" if action == "enter" else text
        self._is_open = action == "open"
        if action == "enter":
            async with self._adding:
                await self._enter(text, chosen)
        elif self._is_open:
            self._refresh.request()
        else:
            self._show(())

    async def _show_suggestions(self) -> None:
        text = self._text
        options = await self._suggest(text.strip())
        if self._is_open and text == self._text:
            is_ambiguous = len(_exact_options(options)) > 1
            self._show(options, is_first_selected=bool(text.strip()) and not is_ambiguous)

    async def _enter(self, text: str, chosen: str = "", *, must_be_exact: bool = False) -> bool:
        """Adds the chosen option, or else the values that the text stands for. Returns whether it succeeded."""
        self._is_open = False
        try:
            values = [chosen] if chosen else await self._values(text.strip(), must_be_exact)
            for value in values:
                await self._add(value)
        except TrunklineError as error:
            values = []
            self._show((), self._t.refusal(error))
        if values:
            self._show(())
            self._replace_text(old=text, new="")
        else:
            self._replace_text(old="", new=text)  # the script has emptied the input, so put the text back
        return bool(values)

    async def _values(self, text: str, must_be_exact: bool) -> list[str]:
        """The values that the text stands for. If they are unclear, shows a message and returns an empty list."""
        options_by_text = await self._options_by_text(text)
        for part, options in options_by_text.items():
            exact_options = _exact_options(options)
            if not options:
                self._show((), self._t("Nothing matches “{text}”. Check the spelling, or type less.", text=part))
                return []
            if len(exact_options) > 1:
                self._show(exact_options, self._t("“{text}” can mean several. Choose one:", text=part))
                return []
            if must_be_exact and not exact_options:
                self._show(options, self._t("“{text}” is not added yet. Choose one, or delete the text:", text=part))
                return []
        return [options[0].value for options in options_by_text.values()]

    async def _options_by_text(self, text: str) -> dict[str, Sequence[Option]]:
        """The options for the whole text, or for each of its items if it is meant as a list."""
        whole_text_options = await self._suggest(text)
        items = items_of(text)
        is_list = bool(items) and items != [text]
        if not is_list or _exact_options(whole_text_options):
            return {text: whole_text_options}
        options_by_item = {item: await self._suggest(item) for item in items}
        best_values = [options[0].value for options in options_by_item.values() if options]
        # The whole text "web1, web10" matches web10. Treat it as a list anyway, or web1 would be lost.
        if not whole_text_options or whole_text_options[0].value in best_values:
            return options_by_item
        return {text: whole_text_options}

    def _replace_text(self, old: str, new: str) -> None:
        """Replaces the text in the input, unless the user has typed something else meanwhile."""
        if self._text != old or self.input.is_deleted:
            return
        self._text = new
        script = f"const input = getHtmlElement({self.input.id});"
        script += f" if (input.value === {json.dumps(old)}) input.value = {json.dumps(new)};"
        if new:
            script += " input.focus();"
        self.input.client.run_javascript(f"{{ {script} }}")

    def _show(self, options: Sequence[Option], error: str = "", *, is_first_selected: bool = False) -> None:
        if self.input.is_deleted:
            return
        self._error.set_text(error)
        selected_index = 0 if is_first_selected else None
        items = [self._option(index, option, index == selected_index) for index, option in enumerate(options)]
        self._list.show(*items)
        self.input.props(f"aria-expanded={json.dumps(bool(options))} aria-invalid={json.dumps(bool(error))}")
        if options:
            self._list.client.run_javascript(f"getHtmlElement({self._list.id})?.scrollIntoView({{block: 'nearest'}})")

    def _option(self, index: int, option: Option, is_selected: bool) -> Markup:
        attributes = {"id": f"{self._list.html_id}-{index}", "role": "option", "data-value": option.value}
        attributes["aria-selected"] = json.dumps(is_selected)
        return html_tag("li", attributes, span(option.label), " ", span(option.detail, "quiet"))


def _exact_options(options: Sequence[Option]) -> list[Option]:
    return [option for option in options if option.is_exact]
