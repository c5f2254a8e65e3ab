"""The frame around each page: header, menu, language, theme, notices."""

import json
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from hashlib import sha256
from importlib.metadata import metadata
from itertools import groupby
from pathlib import Path
from typing import Literal, NamedTuple

from nicegui import context, ui
from nicegui.elements.mixins.text_element import TextElement

from trunkline.console import unsaved_input
from trunkline.console.console_state import ConsoleState
from trunkline.console.content_policy import proxy_script, with_nonce
from trunkline.console.i18n import LANGUAGES, Translator
from trunkline.console.login_end import log_out, watch_login
from trunkline.console.page import TIME_ZONE_COOKIE, Page, PageContext, browser_storage, save_choice
from trunkline.console.parts.choice import ENTER_TAKES_SUGGESTION
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, icon, join_markup, span
from trunkline.console.parts.relative_time import ago, format_time, keep_current
from trunkline.console.parts.widgets import Text, icon_button, named
from trunkline.console.search_dialog import add_search_dialog, draw_search_button
from trunkline.console.worst_problem import WorstProblem
from trunkline.reasons.reason import Reason, several
from trunkline.results.status import NodeStatus


class Theme(NamedTuple):
    """A theme with the icon and label of its button. `is_dark` is None if the system decides."""

    is_dark: bool | None
    icon: str
    label: str


THEMES = {
    "auto": Theme(is_dark=None, icon="brightness_auto", label="Theme: system"),
    "light": Theme(is_dark=False, icon="light_mode", label="Theme: light"),
    "dark": Theme(is_dark=True, icon="dark_mode", label="Theme: dark"),
}

DARK_SCRIPT = (
    '<script>document.body.classList.toggle("body--dark",'
    ' %s ?? matchMedia("(prefers-color-scheme: dark)").matches)</script>'
)
"""Sets the theme before the framework's scripts run, so that a dark page does not flash white."""

LANGUAGE_TAGS: Mapping[str, Literal["en-US", "zh-CN"]] = {"en": "en-US", "zh": "zh-CN"}
"""Language tags for HTML (RFC 5646)."""

ASSETS = Path(__file__).parent / "assets"

STYLE_SHEET = "\n".join(sheet.read_text("utf-8") for sheet in sorted(ASSETS.glob("*.css")))
"""All style sheets as one file, which saves requests: a browser shows nothing until it has loaded every style sheet."""

STYLE_LINK = f'<link rel="stylesheet" href="/style.css?{sha256(STYLE_SHEET.encode()).hexdigest()[:16]}">'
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

If the offset was right, the script stores the cookie only after the page is visible, because looking up the time zone's
name takes up to 0.1 s. If the cookie already exists, the script waits 5 seconds longer."""

REMOVE_PRERENDERED = """<script type="module">
  new MutationObserver((_, app) => { app.disconnect(); document.getElementById("first-sight").remove(); })
    .observe(document.getElementById("app"), {childList: true});
</script>"""
"""Removes the prerendered copy of the page as soon as the framework has drawn the page."""

CREDITS = {"IP Geolocation by DB-IP": "https://db-ip.com", "Places by GeoNames, CC BY 4.0": "https://www.geonames.org"}
"""The line table has data of DB-IP, and the sites have data of GeoNames. Their terms require these links."""

HIDDEN_TAGS = ("q-menu", "q-dialog")
"""Elements that are invisible until they are opened."""

VISUAL_ATTRIBUTES = ("d", "data-title", "preserveAspectRatio", "viewBox")
"""Attributes that change how an element looks."""


def start_page(t: Translator, title: str) -> ui.dark_mode:
    """Sets the title, style sheet and theme of a page, and returns the element that switches its dark mode.

    The pages that need no login call this function too.
    """
    ui.page_title(f"{title} · trunkline")
    is_dark = THEMES[_theme()].is_dark
    utc_offset = datetime.now(UTC).astimezone(t.zone).utcoffset() or timedelta()
    utc_offset_minutes = utc_offset // timedelta(minutes=1)
    time_zone_script = TIME_ZONE_SCRIPT % utc_offset_minutes
    input_scripts = unsaved_input.CONFIRM_LEAVING_SCRIPT + unsaved_input.RESEND_INPUT_SCRIPT + ENTER_TAKES_SUGGESTION
    ui.add_head_html(
        STYLE_LINK + with_nonce(time_zone_script + keep_current(t) + input_scripts + proxy_script(t.reason))
    )
    ui.add_body_html(with_nonce(DARK_SCRIPT % json.dumps(is_dark)))
    client = context.client
    client.page = copy(client.page)  # all clients share the page object, but each needs its own language
    client.page.language = LANGUAGE_TAGS[t.language]
    return ui.dark_mode(is_dark)


def _theme() -> str:
    return str(browser_storage().get("theme", "auto"))


def draw_frame(ctx: PageContext, page: Page, pages: Sequence[Page]) -> tuple[ui.element, WorstProblem]:
    """Draws the frame. Returns the element for the page's content, and the banner above it, which is still empty."""
    t = ctx.t
    # A page about one document has that document's name as its title.
    subject = "" if page.has_own_heading else " ".join(ctx.path.values())
    dark_mode = start_page(t, subject or t(page.title))
    # Without `value`, the framework would ask the browser whether the drawer is open, and report an error if the
    # browser needs more than a second.
    drawer = ui.left_drawer(value=False, bordered=True).classes("drawer").props("width=230 show-if-above")
    with ui.header().classes("bar"):
        ui.link(t("Skip to content"), "#content").classes("skip")
        icon_button("menu", t("Menu"), drawer.toggle).classes("menu-button")
        ui.link("trunkline", "/").classes("brand")
        live = LiveIndicator(t)
        ui.space()
        draw_search_button(t)
        _draw_preferences_and_account(ctx, dark_mode)
    in_menu = [entry for entry in pages if entry.position is not None]
    with drawer:
        named(MarkupElement("nav", *_menu(t, in_menu, page)), t("Pages"))
        if manual := manual_url(metadata("trunkline").get_all("Project-URL", []), t.language):
            ui.link(t("Manual"), manual, new_tab=True).classes("menu-link").props("rel=noopener")
        with ui.element("div").classes("credits").props("lang=en"):
            for credit, url in CREDITS.items():
                ui.link(credit, url, new_tab=True).props("rel=noopener")
    with ui.element("div").classes("content").props("id=content tabindex=-1") as content:
        notice_area = MarkupElement("div", classes="notices").props("role=status aria-live=polite")
        worst_problem = WorstProblem(ctx)
        if ctx.path or any(page.path in other.parts.values() for other in pages if other is not page):
            with Text("p", classes="quiet kind"):
                _draw_kind(t, page, pages)
        if not page.has_own_heading:
            Text("h1", subject or t(page.title))
    add_search_dialog(t)
    ctx.on_update(lambda state: live.show(state, notice_area))
    watch_login(ctx)
    return content, worst_problem


def manual_url(project_urls: Sequence[str], language: str) -> str:
    """The contents of the manual, from the metadata of the package. Empty if it was built without a repository."""
    urls = dict(entry.split(", ", 1) for entry in project_urls)
    folder = "docs/zh-CN" if language == "zh" else "docs"
    return f"{urls['Repository']}/blob/HEAD/{folder}/contents.md" if "Repository" in urls else ""


def _draw_kind(t: Translator, page: Page, pages: Sequence[Page]) -> None:
    """Draws the kind of the page's object, or a link to its list or to the page that has it as a part."""
    for list_page in pages:
        if list_page is not page and (list_page.contains(page) or page.path in list_page.parts.values()):
            ui.link(t(list_page.title), list_page.path)
            return
    Text("span", t(page.title))


def _menu(t: Translator, offered: Sequence[Page], page: Page) -> Iterator[Markup]:
    """The groups of the menu, each with its title and the links to its pages. `page` is the open page."""
    for group, members in groupby(offered, key=lambda entry: entry.group):
        links = [_link(t, entry, page) for entry in members]
        title = span(t(group), "menu-title") if group else ""
        yield html_tag("div", {"class": "menu-group"}, title, *links)


def _link(t: Translator, page: Page, open_page: Page) -> Markup:
    """The menu's link to `page`.

    It is marked as current if `page` is the open page, has it as a part, or is the list that contains its object.
    """
    aria_current = ""
    if page is open_page:
        aria_current = "page"
    elif page.contains(open_page) or open_page.path in page.parts.values():
        aria_current = "true"
    label = span(join_markup(icon(page.icon), span(t(page.title))), "menu-words")
    return html_tag("a", {"href": page.path, "class": "menu-link", "aria-current": aria_current}, label)


def _draw_preferences_and_account(ctx: PageContext, dark_mode: ui.dark_mode) -> None:
    """Draws the header's buttons for the language, the theme and the account."""
    t = ctx.t
    other_language = next(code for code in LANGUAGES if code != t.language)

    def show_theme(name: str) -> None:
        theme = THEMES[name]
        theme_button.props(f'icon={theme.icon} aria-label="{t(theme.label)}"')

    def switch_theme() -> None:
        names = list(THEMES)
        next_index = (names.index(_theme()) + 1) % len(names)
        name = names[next_index]
        browser_storage()["theme"] = name
        dark_mode.set_value(THEMES[name].is_dark)
        show_theme(name)

    switch_language = ui.button(LANGUAGES[other_language], on_click=partial(save_choice, "language", other_language))
    switch_language.props(f"flat lang={other_language} dense").classes("choice")
    theme_button = ui.button(on_click=switch_theme).props("flat round dense")
    show_theme(_theme())
    with icon_button("person", t("Account")), ui.menu():
        ui.item(f"{ctx.user.name} · {t(ctx.user.role)}").props("disable")
        ui.menu_item(t("Log out"), partial(log_out, ctx))


@dataclass(frozen=True, slots=True)
class Notice:
    """A message at the top of the page. `since` is the time when it became true (Unix time), if known."""

    text: str
    since: float | None = None


class LiveIndicator:
    """The indicator in the header that shows whether the page is live, and the notices."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        with ui.element("span").classes("live") as self._chip:
            ui.element("span").classes("dot").props("aria-hidden=true")
            self._label = Text("span", classes="label")
            Text("span", t("Disconnected"), "disconnected")  # the style sheet shows it while the connection is lost

    def show(self, state: ConsoleState, notice_area: MarkupElement) -> None:
        """Updates the indicator and the notices, if they changed."""
        self._chip.classes(replace="live off" if state.error else "live on")
        self._label.set_text(self._t("Not updating") if state.error else self._t("Live"))
        notice_area.show(*map(self._notice, notices(self._t, state)))

    def _notice(self, notice: Notice) -> Markup:
        if notice.since is None:
            return html_tag("p", {}, notice.text)
        return html_tag("p", {}, notice.text, " (", ago(self._t, notice.since), ")")


def notices(t: Translator, state: ConsoleState) -> tuple[Notice, ...]:
    """The notices for a state: why the page or the answers may be out of date.

    While the node does not respond, only the notice about this is returned, because other notices may be outdated.
    """
    if state.is_unauthorized:
        return ()
    if state.error:
        if not state.last_response:
            return (Notice(t("The node does not respond: {why}", why=t.reason(state.error))),)
        when = format_time(t, state.last_response)
        message = t(
            "The node does not respond, and this page shows its state of {when}: {why}",
            when=when,
            why=t.reason(state.error),
        )
        return (Notice(message, state.last_response),)
    status = state.status
    if not status:
        return ()
    reason = _reason_without_problems(status)
    has_details = any(name != "revision" for name, _ in reason.parameters)
    if not status.ready:
        return (Notice(t("The node does not answer DNS queries yet: {why}", why=t.reason(reason))),)
    if status.stale and has_details:
        return (Notice(t.sentence(reason)),)
    return ()


def _reason_without_problems(status: NodeStatus) -> Reason:
    """The reason of the node's status without its problems, which are in the list of problems."""
    problems = [problem.reason for problem in status.problems]
    # A reason that combines several others has them in the parameter `reasons`.
    parts = dict(status.reason.parameters).get("reasons", (status.reason,))
    other_parts = [part for part in parts if part not in problems]
    return several(other_parts or [status.reason])


def add_prerendered_page() -> None:
    """Adds a copy of the finished page as plain HTML, which is shown until the framework's scripts have drawn the
    page. It is inert: buttons work once the scripts run."""
    prerendered = html_tag("div", {"id": "first-sight", "inert": "inert"}, _html_of(context.client.layout))
    ui.add_body_html(prerendered + with_nonce(REMOVE_PRERENDERED))


def _html_of(element: ui.element) -> Markup:
    """The HTML of an element. A component of the framework becomes a `div` whose classes begin with the component's
    name, because the framework's style sheet and the console's both select by that name."""
    if not element.visible or element.tag in HIDDEN_TAGS:
        return Markup()
    is_component = "-" in element.tag  # such as q-btn; plain HTML tags have no hyphen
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
    tag = "div" if is_component else element.tag
    children = map(_html_of, element.default_slot)
    return html_tag(tag, attributes, text, *children)
