"""Reasons are data: every code is rendered in each language, and with the parameters that the code gives it."""

import json
import re
from collections import Counter
from collections.abc import Callable, Iterator

import pytest
from hypothesis import given

from tests.support.given import KNOWN_LINES
from tests.support.random_configs import Situation, situations
from trunkline.console.i18n import REASONS, Translator
from trunkline.control.diagnostics.decision import why_unsteered
from trunkline.documents.contact_group import Event
from trunkline.health.availability import domain_status
from trunkline.health.events import Impact, StatusChange, StatusRecord, Subject, alert_message
from trunkline.reasons.catalogue import CHINESE_TEMPLATES, TEMPLATES, TOPICS
from trunkline.reasons.chinese import chinese_language
from trunkline.reasons.reason import (
    MAX_DEPTH,
    Language,
    Reason,
    names_in,
    read_reason,
    required_names,
    several,
    steps,
    text,
)
from trunkline.results.line_table import CatalogueLine
from trunkline.steering.candidates import why_not
from trunkline.steering.choose import choose, configured_lines

FAILOVER = steps(
    Reason("pool_down", pool="Unicom", cause=Reason("no_answer", seconds=1.0)),
    Reason("default_line"),
    Reason("selected", name="Global"),
)


def test_a_reason_lists_its_steps_in_order() -> None:
    assert str(FAILOVER) == "Unicom pool down (no answer within 1 s) → default line → Global"
    assert Translator("zh").reason(FAILOVER) == "地址池 Unicom 不可用（1 秒内无响应） → 全局默认线路 → Global"


def test_lines_are_shown_by_their_titles() -> None:
    lines = {"mobile": line("mobile", "China Mobile", "中国移动")}
    reason = Reason("line", line="mobile")
    assert [Translator(one, lines=lines).reason(reason) for one in ("en", "zh")] == [
        "China Mobile line",
        "中国移动线路",
    ]


def line(code: str, name: str, zh: str) -> CatalogueLine:
    return CatalogueLine(code, name, zh, "default", "isp")


@pytest.mark.parametrize(
    ("reason", "sentence"),
    [
        (Reason("forced", state="down", by=None, why="a [new] {disk}"), "forced down: a [new] {disk}"),
        (
            Reason("forced", state="up", by="ann", why="x", cause=text("late")),
            "forced up by ann: x; checks fail (late)",
        ),
        (Reason("other_lines", lines=("a", "b"), line="c"), "available, but serves a, b, not c"),
        (Reason("recovering_until", seconds=1234567), "responding again, counts as up in 1234567 s"),
        (Reason("too_long", max_length=1, count=2), "should have at most 1 item, not 2"),
        (Reason("value_too_long", count=1234567, limit=3), "has 1,234,567 characters, and the limit is 3 (shorten it)"),
        (Reason("missing", remedy=Reason("did_you_mean", name="{x}")), "is missing (did you mean {x}?)"),
    ],
    ids=lambda value: value.code if isinstance(value, Reason) else "",
)
def test_missing_parameters_are_left_out_of_the_sentence(reason: Reason, sentence: str) -> None:
    assert str(reason) == sentence


def test_no_code_has_texts_in_two_topics() -> None:
    counts = Counter(code for topic in TOPICS.values() for code in topic)
    assert [code for code, count in counts.items() if count > 1] == []


def test_every_language_has_every_code_with_the_same_parameters() -> None:
    templates = CHINESE_TEMPLATES
    assert templates.keys() == TEMPLATES.keys()
    for code, english in TEMPLATES.items():
        assert names_in(templates[code]) == names_in(english), code
        assert required_names(templates[code]) == required_names(english), code


@pytest.mark.slow_cases
@pytest.mark.parametrize("language", REASONS)
@pytest.mark.parametrize("names", [names_in, required_names], ids=["all parameters", "required ones"])
def test_every_template_is_a_sentence_in_every_language(language: str, names: Callable[[str], set[str]]) -> None:
    render = Language(CHINESE_TEMPLATES if language == "zh" else TEMPLATES)
    for code, template in TEMPLATES.items():
        numbers = set(re.findall(r"{(\w+):(?:,|\w+\|\w+)}", template))
        given = {name: 7_000 if name in numbers else f"<{name}>" for name in sorted(names(template))}
        sentence = render(Reason(code, **given))
        assert all(str(value) in sentence.replace(",", "") for value in given.values()), sentence
        assert not re.search(r"\[ |\{\w+\}| \| ", sentence), sentence


@pytest.mark.translation
def test_every_reason_has_a_chinese_template() -> None:
    texts = [(name, code, text) for name, topic in TOPICS.items() for code, text in topic.items()]
    assert [f"reasons/texts/{name}.py: {code}" for name, code, text in texts if not text.zh] == []


EVENTS: dict[Subject, list[Event]] = {
    "address": [Event.ADDR_ALERT, Event.ADDR_RESUME],
    "pool": [Event.ADDR_POOL_AVAILABLE, Event.ADDR_POOL_UNAVAILABLE],
}


def reasons(situation: Situation) -> Iterator[Reason]:
    """The status of everything, and its alerts; the answer of each line, and why not with the other pools."""
    config = situation.config
    availability = situation.availability
    for kind, statuses in (("address", availability.addresses), ("pool", availability.pools)):
        for name, one in statuses.items():
            yield one.reason
            for event in EVENTS[kind]:
                status = StatusRecord(one.health, one.available, True, one.reason)
                alert = alert_message(StatusChange(event, (kind, name), status), config, Impact(len(name) % 2))
                yield from (alert.title, alert.body)
    for key, domain in config.access_domains.items():
        yield domain_status(domain, config, availability.pools).reason
        yield why_unsteered(config, [domain.name], domain.type)
        for line in (None, *configured_lines(domain, config)):
            if choice := choose(domain, [line] if line else [], config, availability):
                yield choice.reason
                chosen = tuple(pool.name for pool in choice.pools)
                for ref in domain.pools:
                    yield why_not(
                        ref, availability.pools[ref.pool], domain.policy, choice.served, chosen, first=key > "x"
                    )


NAMES = re.compile(
    r"\b(connection refused|connected|a test|SERVFAIL|UTC|up|down|drain|(un)?available|(any|p\d\d|all)_ok"
    r"|[\w.*]*example\.\w+(/\w+)?)\b"
)
"""What is the same in every language: names, results of the generated checks, and values of documents."""


@given(situations())
def test_reasons_of_steering_and_health_can_be_serialized_and_rendered(situation: Situation) -> None:
    chinese = Translator("zh", lines={code: line(code, code, "线路") for code in KNOWN_LINES})
    for reason in reasons(situation):
        sent = json.loads(json.dumps(reason.as_json()))
        assert read_reason(sent, "") == reason
        sentence = chinese.reason(reason)
        assert re.findall("[a-z]{2,}", NAMES.sub("", sentence)) == [], sentence


@pytest.mark.parametrize(
    "found",
    [None, "no object", {}, {"code": "of a later release"}, {"code": "no_answer"}, {"code": "steps", "steps": [None]}],
    ids=str,
)
def test_an_unknown_reason_is_shown_as_its_sentence(found: object) -> None:
    assert str(read_reason(found, "the sentence")) == "the sentence"


def test_the_reason_of_a_weighted_answer_with_partly_failing_pools_can_be_read() -> None:
    address = Reason("address_down", address="a", cause=Reason("forced", state="down", why="x", cause=text("refused")))
    down = Reason("judgement_not_met", up=1, count=3, judgement="all_ok", cause=several([address, address]))
    pools = several([Reason("pool_down", pool="P", cause=down), Reason("pool_down", pool="Q", cause=down)])
    reason = several([steps(pools, Reason("selected", name="R")), Reason("default_line")])
    assert read_reason(json.loads(json.dumps(reason.as_json())), "") == reason


def test_a_recursive_reason_is_refused() -> None:
    endless: dict[str, object] = {"code": "over"}
    endless["cause"] = endless
    assert read_reason(endless, "the sentence") == text("the sentence")


def nested(wrappers: str) -> dict[str, object]:
    """The JSON of a reason around a text. Each letter adds a level, the outermost first: r a reason, l a list."""
    value: object = "innermost"
    for wrapper in reversed(wrappers):
        value = [value] if wrapper == "l" else {"code": "steps", "steps": value}
    assert isinstance(value, dict)
    return value


@pytest.mark.parametrize(
    "wrappers",
    ["r" * (MAX_DEPTH + 1), "r" + "l" * (MAX_DEPTH + 1), "rll" * 800, "rrl" + "rl" * 800, "r" + "l" * 2000],
    ids=["reasons", "lists", "two lists in each reason", "a list at the limit", "very many lists"],
)
def test_a_reason_that_is_nested_too_deeply_is_refused(wrappers: str) -> None:
    assert read_reason(nested(wrappers), "the sentence") == text("the sentence")


@pytest.mark.parametrize("wrappers", ["r" * MAX_DEPTH, "rl" * (MAX_DEPTH // 2)], ids=["reasons", "reasons and lists"])
def test_a_reason_at_the_limit_of_nesting_is_read(wrappers: str) -> None:
    assert str(read_reason(nested(wrappers), "the sentence")) == "innermost"


@pytest.mark.parametrize(
    ("language", "expected"),
    [
        ("en", "a (1) down (no (reply), fails at 4 of 5 locations)"),
        ("zh", "a (1) 不可用（no (reply)，5 个探测点中 4 个失败）"),
    ],
)
def test_templates_nest_no_brackets_and_leave_those_of_users(language: str, expected: str) -> None:
    cause = Reason("failing_at", cause=Reason("text", text="no (reply)"), failing=4, count=5)
    assert Language(REASONS[language])(Reason("address_down", address="a (1)", cause=cause)) == expected


@pytest.mark.parametrize(("more", "sentence"), [(None, "北京 主机 异常"), (997, "北京 主机 及另外 997 个异常")])
def test_chinese_has_no_space_after_the_count_of_further_names(more, sentence):
    names = Reason("first_names", names=("北京 主机",), more=more)
    assert chinese_language({})(Reason("address_fails", address=names)) == sentence
