"""The select into which users can type. Its value is always what it shows."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from nicegui import events, ui

ENTER_TAKES_SUGGESTION = """<script>
  addEventListener("keydown", (event) => {
    const input = event.target, typed = input.value?.trim().toLowerCase();
    if (event.key !== "Enter" || event.isComposing || !typed || !input.matches(".q-select .q-field__input")) return;
    if (input.hasAttribute("aria-activedescendant")) return;
    const list = document.getElementById(input.getAttribute("aria-controls"));
    const text = (option) => option.textContent.toLowerCase();
    const options = [...list?.querySelectorAll("[role=option]") ?? []];
    const best = options.find((one) => text(one) === typed) ?? options.find((one) => text(one).startsWith(typed))
      ?? options.find((one) => !typed.includes(".") && text(one).includes(typed));
    if (!best) return;
    event.preventDefault();
    event.stopPropagation();
    best.click();
  }, true);
</script>"""
"""In a searchable select, makes Enter choose the option that best matches the typed text. A text with a dot must
match the beginning of an option, so that Enter does not replace example.com with www.example.com."""

ON_LEAVING = """(event) => {
  if (event.target.matches("input") && !event.relatedTarget?.closest(".q-menu")) emit(event.target.value);
}"""
"""Sends the text when the focus leaves, which is before the click on a button. The framework would drop it."""

ON_ENTER = """(event) => {
  if (!event.isComposing && !event.target.hasAttribute("aria-activedescendant")) emit(event.target.value);
}"""


def typed_choice(
    options: Mapping[Any, str] | Iterable[str], label: str, value: Any, *, multiple: bool = False
) -> ui.select:
    """A select that takes the typed text when the user presses Enter or leaves it.

    A text that is no option becomes the value as it is. The options may be only the first of many, so the node decides
    whether it names something, and refuses it otherwise.
    """
    titles = dict(options) if isinstance(options, Mapping) else {name: name for name in options}
    select = ui.select(titles, label=label, value=value, multiple=multiple, with_input=True)

    def take(event: events.GenericEventArguments) -> None:
        _take_text(select, str(event.args or "").strip())

    if multiple:  # or the text that has led to a chosen option would be taken too
        select.on("add", js_handler=f'() => getElement({select.id}).$refs.qRef.updateInputValue("")')
    select.on("focusout", take, js_handler=ON_LEAVING)
    return select.on("keydown.enter", take, js_handler=ON_ENTER)


def _take_text(select: ui.select, text: str) -> None:
    options = dict(select.options) if isinstance(select.options, dict) else {}
    if not text:
        if not select.multiple:
            select.set_value(None)
        return
    if not select.multiple and options.get(select.value) == text:
        return
    spellings: list[Callable[[str], str]] = [str, str.casefold]
    named = (key for same in spellings for key, title in options.items() if same(text) in (same(title), same(str(key))))
    chosen = next(named, text)
    if chosen not in options:
        select.set_options(options | {chosen: text})
    if select.multiple:
        select.set_value(list(dict.fromkeys([*(select.value or ()), chosen])))
        select.run_method("updateInputValue", "")
    else:
        select.set_value(chosen)
