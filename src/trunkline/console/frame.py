"""The frame around each page: header, menu, language, theme, notices."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from hashlib import sha256
from itertools import groupby
from pathlib import Path
from typing import Literal, NamedTuple

from nicegui import context, ui
from nicegui.elements.mixins.text_element import TextElement

from trunkline.console import unsaved_input
from trunkline.console.browser_login import LOGIN, REFUSED, end_of_login, log_out_all_tabs
from trunkline.console.console_state import ConsoleState
from trunkline.console.content_policy import allowed
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.page import TIME_ZONE_COOKIE, Page, PageContext, browser_storage, save_choice
from trunkline.console.parts.fields import ENTER_TAKES_SUGGESTION
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, join_markup, span
from trunkline.console.parts.relative_time import ago, duration, format_time, keep_current
from trunkline.console.parts.widgets import Text, icon_button, named
from trunkline.console.search_dialog import add_search_dialog, draw_search_button
from trunkline.console.unsaved_input import FORGET
from trunkline.reasons.reason import Reason, several
from trunkline.results.status import NodeStatus


class Theme(NamedTuple):
    """A theme with the icon and label of its button. `is_dark` is None if the system decides."""

    is_dark: bool | None
    icon: str
    label: str


THEMES = {
    "auto": Theme(None, "brightness_auto", "Theme: system"),
    "light": Theme(False, "light_mode", "Theme: light"),
    "dark": Theme(True, "dark_mode", "Theme: dark"),
}

DARK_SCRIPT = (
    '<script>document.body.classList.toggle("body--dark",'
    ' %s ?? matchMedia("(prefers-color-scheme: dark)").matches)</script>'
)
"""Sets the theme before the framework's scripts run, so that a dark page does not flash white."""

TAGS: Mapping[str, Literal["en-US", "zh-CN"]] = {"en": "en-US", "zh": "zh-CN"}
"""Language tags for HTML (RFC 5646)."""

ASSETS = Path(__file__).parent / "assets"

SHEET = "\n".join(sheet.read_text() for sheet in sorted(ASSETS.glob("*.css")))
"""All style sheets as one file, because browsers wait for each of them before they show anything."""

STYLE = f'<link rel="stylesheet" href="/style.css?{sha256(SHEET.encode()).hexdigest()[:16]}">'
"""The URL contains a hash of the content, so browsers can cache it indefinitely."""

TIME_ZONE_SCRIPT = f"""<script>
  (() => {{
    const minutes = -new Date().getTimezoneOffset(), before = document.cookie;
    const store = () => {{
      const zone = encodeURIComponent(`${{Intl.DateTimeFormat().resolvedOptions().timeZone}} ${{minutes}}`);
      document.cookie = `{TIME_ZONE_COOKIE}=${{zone}}; path=/; SameSite=Strict; max-age=31536000`;
      return document.cookie.split("; ").some((one) => !before.split("; ").includes(one));
    }};
    if (minutes !== %d && store()) location.reload();
    const delay = before.includes("{TIME_ZONE_COOKIE}=") ? 5000 : 0;
    addEventListener("load", () => requestAnimationFrame(() => setTimeout(store, delay)));
  }})();
</script>"""
"""Stores the browser's time zone in a cookie. A page that was rendered for another UTC offset is reloaded at once.

Otherwise the script waits until the page is visible, because looking up the time zone's name takes up to 0.1 s. It
waits longer if the cookie already exists."""

REMOVE_PRERENDERED = """<script type="module">
  new MutationObserver((_, app) => { app.disconnect(); document.getElementById("first-sight").remove(); })
    .observe(document.getElementById("app"), {childList: true});
</script>"""
"""Removes the prerendered copy of the page as soon as the framework has drawn the page."""

DB_IP = "https://db-ip.com"
"""The built-in line table has data of DB-IP, whose terms require this link on pages that show results from it."""

HIDDEN_TAGS = ("q-menu", "q-dialog")
"""Elements that are invisible until they are opened."""

VISUAL_ATTRIBUTES = ("d", "data-title", "preserveAspectRatio", "viewBox")
"""Attributes that change how an element looks."""

TO_LOG_IN = FORGET + "location.assign('/login?then=' + encodeURIComponent(location.pathname + location.search))"
"""Goes to the login page, and returns to this page afterwards."""


def start_page(t: Translator, title: str) -> ui.dark_mode:
    """Sets the title, style sheet and theme of a page. Pages that need no login use it too."""
    ui.page_title(f"{title} · trunkline")
    is_dark = THEMES[_theme()].is_dark
    utc_offset = datetime.now(UTC).astimezone(t.zone).utcoffset() or timedelta()
    time_zone_script = TIME_ZONE_SCRIPT % (utc_offset // timedelta(minutes=1))
    input_scripts = unsaved_input.SCRIPT + unsaved_input.LOST_INPUT + ENTER_TAKES_SUGGESTION
    ui.add_head_html(STYLE + allowed(time_zone_script + keep_current(t) + input_scripts))
    ui.add_body_html(allowed(DARK_SCRIPT % json.dumps(is_dark)))
    client = context.client
    client.page = copy(client.page)  # all clients share the page object, but each needs its own language
    client.page.language = TAGS[t.language]
    return ui.dark_mode(is_dark)


def _theme() -> str:
    return str(browser_storage().get("theme", "auto"))


def draw_frame(ctx: PageContext, page: Page, pages: Sequence[Page]) -> ui.element:
    """Draws the frame, and returns the element for the page's content."""
    t = ctx.t
    subject = " ".join(ctx.path.values())  # a page about one document has that document's name as its title
    dark = start_page(t, subject or t(page.title))
    # Without a value the framework would ask the browser for it, and report an error if that takes a second.
    drawer = ui.left_drawer(value=False, bordered=True).classes("drawer").props("width=230 show-if-above")
    with ui.header().classes("bar"):
        ui.link(t("Skip to content"), "#content").classes("skip")
        icon_button("menu", t("Menu"), drawer.toggle).classes("menu-button")
        ui.link("trunkline", "/").classes("brand")
        live = Live(t)
        ui.space()
        draw_search_button(t)
        _draw_choices(ctx, dark)
    in_menu = [entry for entry in pages if entry.position is not None]
    offered = [entry for entry in in_menu if entry is page or entry.is_useful(ctx.state)]
    with drawer:
        named(MarkupElement("nav", *_menu(t, offered, page)), t("Pages"))
        ui.link("IP Geolocation by DB-IP", DB_IP, new_tab=True).classes("credit").props("lang=en rel=noopener")
    with ui.element("div").classes("content").props("id=content tabindex=-1") as content:
        notice_area = MarkupElement("div", classes="notices").props("role=status aria-live=polite")
        if subject:
            with Text("p", classes="quiet kind"):
                _draw_kind(t, page, pages)
        Text("h1", subject or t(page.title))
    add_search_dialog(t)
    ctx.on_update(lambda state: live.show(state, notice_area))
    return content


def _draw_kind(t: Translator, page: Page, pages: Sequence[Page]) -> None:
    """Draws the kind of the page's object. It links to the list of such objects, if there is a list."""
    for list_page in pages:
        if list_page is not page and list_page.contains(page):
            ui.link(t(list_page.title), list_page.path)
            return
    Text("span", t(page.title))


def _menu(t: Translator, offered: Sequence[Page], page: Page) -> Iterator[Markup]:
    """The links of each group, below its title."""
    for group, members in groupby(offered, key=lambda entry: entry.group):
        links = [_link(t, entry, page) for entry in members]
        title = span(t(group), "menu-title") if group else ""
        yield html_tag("div", {"class": "menu-group"}, title, *links)


def _link(t: Translator, page: Page, shown: Page) -> Markup:
    current = ""
    if page is shown:
        current = "page"
    elif page.contains(shown):
        current = "true"
    label = span(join_markup(icon(page.icon), span(t(page.title))), "menu-words")
    return html_tag("a", {"href": page.path, "class": "menu-link", "aria-current": current}, label)


def _draw_choices(ctx: PageContext, dark: ui.dark_mode) -> None:
    t = ctx.t
    other = next(code for code in LANGUAGES if code != t.language)

    def show_theme(name: str) -> None:
        theme = THEMES[name]
        button.props(f'icon={theme.icon} aria-label="{t(theme.label)}"')

    def switch_theme() -> None:
        names = list(THEMES)
        name = names[(names.index(_theme()) + 1) % len(names)]
        browser_storage()["theme"] = name
        dark.set_value(THEMES[name].is_dark)
        show_theme(name)

    def leave() -> None:
        browser_storage().pop(LOGIN, None)
        log_out_all_tabs()

    switch_language = ui.button(LANGUAGES[other], on_click=partial(save_choice, "language", other))
    switch_language.props(f"flat lang={other} dense").classes("choice")
    button = ui.button(on_click=switch_theme).props("flat round dense")
    show_theme(_theme())
    with icon_button("person", t("Account")), ui.menu():
        ui.item(f"{ctx.user.name} · {t(ctx.user.role)}").props("disable")
        ui.menu_item(t("Log out"), leave)


@dataclass(frozen=True, slots=True)
class Notice:
    """A message at the top of the page. `since` is the time when it became true (Unix time), if known."""

    text: str
    since: float | None = None


class Live:
    """The indicator in the header that shows whether the page is live, and the notices."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._storage = browser_storage()
        with ui.element("span").classes("live") as self._chip:
            ui.element("span").classes("dot").props("aria-hidden=true")
            self._label = Text("span", classes="label")
            Text("span", t("Disconnected"), "disconnected")  # shown by the style sheet

    def show(self, state: ConsoleState, notice_area: MarkupElement) -> None:
        """Updates the indicator and the notices, if they changed."""
        if state.is_unauthorized:
            if state.error:
                self._storage[REFUSED] = end_of_login(state.error).as_json()
            ui.run_javascript(TO_LOG_IN)
        self._chip.classes(replace="live off" if state.error else "live on")
        self._label.set_text(self._t("Not updating") if state.error else self._t("Live"))
        notice_area.show(*(self._notice(notice, is_over=bool(state.error)) for notice in notices(self._t, state)))

    def _notice(self, notice: Notice, *, is_over: bool) -> Markup:
        if notice.since is None:
            return html_tag("p", {}, notice.text)
        passed = ago(self._t, notice.since) if is_over else duration(self._t, notice.since)
        return html_tag("p", {}, notice.text, " (", passed, ")")


def notices(t: Translator, state: ConsoleState) -> tuple[Notice, ...]:
    """The notices for a state. While the node does not respond, that is the only notice, because the others may be
    outdated."""
    if state.error:
        if not state.last_response:
            return (Notice(t("The node does not respond: {why}", why=t.reason(state.error))),)
        when = format_time(t, state.last_response)
        message = t(
            "The node has not responded since {when}, and this page shows its state of that time: {why}",
            when=when,
            why=t.reason(state.error),
        )
        return (Notice(message, state.last_response),)
    status = state.status
    if not status:
        return ()
    result = [Notice(_sentence(t.reason(problem.reason)), problem.since) for problem in status.problems]
    reason = _without_problems(status)
    has_details = any(name != "revision" for name, _ in reason.parameters)
    if not status.ready:
        result.append(Notice(t("The node does not answer DNS queries yet: {why}", why=t.reason(reason))))
    elif status.stale and has_details:
        result.append(Notice(_sentence(t.reason(reason))))
    if status.held_reason:
        result.append(Notice(t("The brake holds back changes of answers: {why}", why=t.reason(status.held_reason))))
    return tuple(result)


def _sentence(text: str) -> str:
    return text[:1].upper() + text[1:]


def _without_problems(status: NodeStatus) -> Reason:
    """The reason of the node's status without its problems, which have their own notices."""
    problems = [problem.reason for problem in status.problems]
    parts = dict(status.reason.parameters).get("reasons", (status.reason,))
    return several([part for part in parts if part not in problems] or [status.reason])


def add_prerendered_page() -> None:
    """Adds a copy of the finished page as plain HTML, which is shown until the framework's scripts have drawn the
    page. It is inert: buttons work once the scripts run."""
    prerendered = html_tag("div", {"id": "first-sight", "inert": "inert"}, _drawn(context.client.layout))
    ui.add_body_html(prerendered + allowed(REMOVE_PRERENDERED))


def _drawn(element: ui.element) -> Markup:
    """The HTML of an element. A component of the framework becomes a `div` whose classes begin with the component's
    name, because the framework's style sheet and the console's both select by that name."""
    if not element.visible or element.tag in HIDDEN_TAGS:
        return Markup()
    is_component = "-" in element.tag
    classes = list(element.classes)
    if is_component:
        if "dense" in element.props:
            classes.insert(0, f"{element.tag}--dense")
        classes.insert(0, element.tag)
    attributes = {name: str(element.props[name]) for name in VISUAL_ATTRIBUTES if name in element.props}
    attributes["class"] = " ".join(classes)
    attributes["style"] = ";".join(f"{name}:{value}" for name, value in element.style.items())
    if isinstance(element, MarkupElement):
        return html_tag(element.tag, attributes, element.markup)
    text = element.text if isinstance(element, TextElement) else ""
    return html_tag("div" if is_component else element.tag, attributes, text, *map(_drawn, element.default_slot))
