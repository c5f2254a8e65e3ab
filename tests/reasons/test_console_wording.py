"""The console shows no path of the API, and no command or option for work that it can do itself.

What can be done only in a terminal keeps its command, and processes keep the options with which they start.
"""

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

WITHOUT_BUTTON = re.compile(
    r"(sudo )?trunkline (listen|serve|login|backup|import|compare|brake|zone retransfer"
    r"|lines (rebuild|update|fetch-provinces)|nodes (move-store|authority|promote --force))\b[^`”]*"
)
"""The commands for what the console cannot do."""

AT_ANOTHER_MACHINE = {
    *("drain_needed_at_node", "more_node_problems", "own_url_fails", "follow_token_refused", "primary_is_older"),
    *("successor_lost", "successor_without_url", "invitation_needs_https", "invitation_needs_name"),
    "listen_in_container",
}
"""Their remedies are work in a terminal of a node that this console may not reach, or that has to be restarted."""

ONLY_IN_TERMINALS = {"cli", "joining", "serve"}
"""The packages whose own messages no API returns."""

NEVER_IN_CONSOLE = {
    *("see_troubleshooting", "reminder_see_doctor"),  # only sent to contacts
    *("invitation_missing", "invitation_unknown", "invitation_expired", "invitation_used", "invitation_of_node"),
    *("agent_removed", "prune_keeps_operations", "prune_deletes_all", "backup_lacks_lines", "restored_with_own_lines"),
}
"""The responses to what only commands do."""


def foreign_words(text: str) -> set[str]:
    """Commands, options and paths of the API."""
    rest = re.sub(r"`etcdctl [^`]*`", "", WITHOUT_BUTTON.sub("", text))
    pattern = rf"trunkline (?:{'|'.join(command_names())})\b|\{{command\}}|--[a-z][a-z-]*|/v1/"
    return set(re.findall(pattern, rest)) - OPTIONS_OF_PROCESSES


@cache
def command_names() -> list[str]:
    reference = (Path(__file__).parents[2] / "docs/reference/command-line.md").read_text()
    return sorted(set(re.findall(r"^#+ `?trunkline ([a-z-]+)", reference, re.MULTILINE)))


@cache
def sources() -> list[tuple[str, str]]:
    """The package and the text of each module that may make a reason."""
    root = Path(trunkline.__file__).parent
    paths = (path for path in root.rglob("*.py") if path.parent.name != "texts")
    return [(path.relative_to(root).parts[0], path.read_text()) for path in paths]


def may_reach_console(code: str) -> bool:
    packages = {package for package, text in sources() if f'"{code}"' in text}
    return code not in NEVER_IN_CONSOLE and (not packages or not packages <= ONLY_IN_TERMINALS)


@pytest.mark.parametrize("language", REASONS)
def test_no_reason_has_a_command_an_option_or_a_path(language: str) -> None:
    codes = {code for code, template in REASONS[language].items() if foreign_words(template)}
    assert codes >= AT_ANOTHER_MACHINE | NEVER_IN_CONSOLE, "remove the exceptions that are no longer needed"
    assert list(filter(may_reach_console, codes - AT_ANOTHER_MACHINE)) == [], (
        "put these parts of the templates between « and »"
    )


def test_no_text_of_a_page_has_an_option_or_a_path() -> None:
    assert [text for pair in CHINESE.items() for text in pair if foreign_words(text)] == []


@pytest.mark.parametrize("language", REASONS)
def test_what_is_left_of_a_template_is_whole(language: str) -> None:
    for code, template in REASONS[language].items():
        form = form_of(template, set(names_in(TEMPLATES[code])))
        assert not re.search(r"[«¦»]|\[ ", form.message + form.remedy), code
        assert not re.search(r" \|\w", template), code


@pytest.mark.parametrize(
    ("place", "field", "english", "chinese"),
    [
        ("body.settings.0.alert_groups", "alert_groups", "alert groups: is missing", "缺"),
        ("query", "name", "name: is missing", "名称"),
        ("zone a.example", "records.7.data.0", "zone a.example: record 8, value 1: is missing", "第 8 项"),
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


def test_the_console_names_its_page_in_place_of_a_command() -> None:
    reason = Reason("node_not_found", name="west")
    assert str(reason) == "there is no node west: `trunkline show nodes` lists them"
    assert Translator().reason(reason) == "there is no node west: the page Nodes and agents lists them"
