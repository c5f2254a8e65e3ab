"""The console shows no path of the API, and no option of a command that its user has not run.

Work on a machine can be done only in a terminal, so whole commands and the options of processes stay.
"""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import pytest

import trunkline
from trunkline.console.i18n import CHINESE, REASONS, Translator
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.reason import Reason, form_of, names_in

OPTIONS_OF_PROCESSES = {
    *("--advertise", "--allow-destination", "--dns", "--dns-proxy", "--dns-proxy-from", "--dnstap", "--follow"),
    *("--https", "--location", "--max-checks", "--public-address", "--reference", "--replace", "--resolver"),
    *("--state", "--store", "--threads", "--tls-cert", "--tls-key", "--dns-xdp", "--auto-compaction-retention"),
}

ONLY_IN_TERMINALS = {"cli", "joining", "serve"}
"""The packages whose own messages no API returns."""


def foreign_words(text: str) -> set[str]:
    without_commands = re.sub(r"`[a-z][^`]*`|trunkline [a-z]+ --[a-z-]+", "", text)
    return set(re.findall(r"--[a-z][a-z-]*|/v1/", without_commands)) - OPTIONS_OF_PROCESSES


@cache
def sources() -> list[tuple[str, str]]:
    """The package and the text of each module that may make a reason."""
    root = Path(trunkline.__file__).parent
    paths = (path for path in root.rglob("*.py") if path.parent.name != "texts")
    return [(path.relative_to(root).parts[0], path.read_text()) for path in paths]


def may_reach_console(code: str) -> bool:
    packages = {package for package, text in sources() if f'"{code}"' in text}
    return not packages or not packages <= ONLY_IN_TERMINALS


@pytest.mark.parametrize("language", REASONS)
def test_no_reason_has_an_option_or_a_path(language: str) -> None:
    codes = [code for code, template in REASONS[language].items() if foreign_words(template)]
    assert list(filter(may_reach_console, codes)) == [], "put these parts of the templates between « and »"


def test_no_text_of_a_page_has_an_option_or_a_path() -> None:
    assert [text for pair in CHINESE.items() for text in pair if foreign_words(text)] == []


@pytest.mark.parametrize("language", REASONS)
def test_what_is_left_of_a_template_is_whole(language: str) -> None:
    for code, template in REASONS[language].items():
        form = form_of(template, set(names_in(TEMPLATES[code])))
        assert not re.search(r"[«»]|\[ ", form.message + form.remedy), code


@pytest.mark.parametrize(
    ("place", "field", "english", "chinese"),
    [
        ("body.settings.0.alert_groups", "alert_groups", "alert groups: is missing", "缺"),
        ("query", "name", "name: is missing", "名称"),
        ("zone a.example", "records.7.data.0", "zone a.example: records no. 8, data no. 1: is missing", "第 8 项"),
    ],
)
def test_a_problem_is_located_in_words(place: str, field: str, english: str, chinese: str) -> None:
    error = DocumentError([Problem(place, field, Reason("missing"))])
    assert Translator().refusal(error) == english
    assert chinese in Translator("zh").refusal(error)


def test_commands_keep_their_options() -> None:
    reason = Reason("name_needs_site", name="www.example.com")
    assert "--site" in str(reason)
    assert "site too" in Translator().reason(reason)
    assert "--site" not in Translator().reason(reason) + Translator("zh").reason(reason)
