"""Dates and times. The browser keeps relative times such as "5 min ago" up to date."""

import json
import math
import time
from datetime import UTC, datetime

from trunkline.console.i18n import TIME_FORMAT, Translator
from trunkline.console.parts.markup import Markup, html_tag
from trunkline.reasons.times import date_of

MINUTE = 60
HOUR = 3600
DAY = 86400

AGO_TEXTS = ("{count} s ago", "{count} min ago", "{count} h ago")
DURATION_TEXTS = ("for {count} s", "for {count} min", "for {count} h")
"""Like AGO_TEXTS, this has one text each for seconds, minutes and hours."""

MAX_CLOCK_ERROR = 5
"""Seconds by which the browser's clock may differ from this machine's before the script compensates for it."""

KEEP_CURRENT_SCRIPT = """<script>
  (() => {
    const forms = %s, ahead = Date.now() / 1000 - %f, error = Math.abs(ahead) < %d ? 0 : ahead;
    setInterval(() => {
      for (const one of document.querySelectorAll("time[data-form]")) {
        const passed = Math.max(0, Date.now() / 1000 - error - one.dataset.at), form = forms[one.dataset.form];
        const [unit, seconds] = passed < 60 ? [0, 1] : passed < 3600 ? [1, 60] : [2, 3600];
        const text = passed < 86400 ? form[unit].replace("{count}", Math.floor(passed / seconds)) : one.dataset.later;
        if (one.textContent !== text) one.textContent = text;
      }
      for (const one of document.querySelectorAll("time[data-until]")) {
        const left = Math.ceil(one.dataset.until - Date.now() / 1000 + error);
        const text = left > 0 ? one.dataset.before.replace("{count}", left) : one.dataset.later;
        if (one.textContent !== text) one.textContent = text;
      }
    }, 1000);
  })();
</script>"""
"""Updates relative times in the browser, because the server sends nothing while nothing changes."""


def ago(t: Translator, at: float, now: float | None = None) -> Markup:
    """`12 s ago`, `5 min ago`, or the date. `at` is Unix time."""
    return _relative(t, at, "ago", AGO_TEXTS, after_a_day=format_time(t, at), now=now)


def duration(t: Translator, since: float, now: float | None = None) -> Markup:
    """How long something has lasted: "for 12 s", "for 5 min", or "since DATE" after a day. `since` is Unix time."""
    after_a_day = t("since {when}", when=format_time(t, since))
    return _relative(t, since, "lasting", DURATION_TEXTS, after_a_day, now)


def countdown(before: str, until: float, later: str) -> Markup:
    """A text that counts down to the Unix time `until`.

    Until that time it shows `before`, with the seconds left in place of `{count}`. Afterwards it shows `later`.
    """
    seconds_left = math.ceil(until - time.time())
    text = before.replace("{count}", str(seconds_left)) if seconds_left > 0 else later
    attributes = {"data-until": f"{until:.0f}", "data-before": before, "data-later": later, "aria-live": "off"}
    return html_tag("time", attributes, text)


def _relative(
    t: Translator, at: float, form: str, texts: tuple[str, ...], after_a_day: str, now: float | None
) -> Markup:
    """A `<time>` element that says how long ago `at` was. `form` is the name by which the script finds `texts`."""
    now = time.time() if now is None else now
    elapsed = max(0.0, now - at)
    text = after_a_day
    units = (1, MINUTE, HOUR)
    next_units = (MINUTE, HOUR, DAY)
    for unit_text, unit, next_unit in zip(texts, units, next_units, strict=True):
        if elapsed < next_unit:
            text = t(unit_text, count=int(elapsed // unit))
            break
    attributes = {"data-form": form, "data-at": f"{at:.0f}", "data-later": after_a_day, "title": format_time(t, at)}
    attributes["aria-live"] = "off"  # screen readers would read each second aloud
    return html_tag("time", attributes, text)


def keep_current(t: Translator) -> str:
    """The script that updates relative times, for the head of each page."""
    forms = {"ago": [t(text) for text in AGO_TEXTS], "lasting": [t(text) for text in DURATION_TEXTS]}
    return KEEP_CURRENT_SCRIPT % (json.dumps(forms), time.time(), MAX_CLOCK_ERROR)


def format_time(t: Translator, at: float, form: str = TIME_FORMAT) -> str:
    """Date and time in the user's time zone. `at` is Unix time."""
    return t.time(at, form)


def parse_time(t: Translator, typed: str) -> float:
    """Converts the value of a date-and-time input, in the user's time zone, to Unix time. Raises ValueError."""
    return datetime.fromisoformat(typed).replace(tzinfo=t.zone).timestamp()


def utc_time(at: float) -> str:
    """Unix time as text for URLs, the same in all time zones: 2026-03-01T08:15:00Z."""
    return f"{date_of(at, UTC):%Y-%m-%dT%H:%M:%SZ}"


def local_time(t: Translator, text: str) -> str:
    """Converts a time in a URL to the value of an input. A time without a zone is in the user's time zone."""
    try:
        moment = datetime.fromisoformat(text)
        if moment.tzinfo:
            moment = moment.astimezone(t.zone)
    except ValueError, OverflowError:
        return ""
    return f"{moment:%Y-%m-%dT%H:%M:%S}"


def time_zone_name(t: Translator) -> str:
    """The name of the user's time zone."""
    return str(t.zone) if t.zone else str(datetime.now().astimezone().tzname())
