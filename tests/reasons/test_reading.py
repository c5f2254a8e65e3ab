"""A reason that comes from another process is checked when it arrives, so that it can always be shown."""

import json
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.alerts.language import alert_language
from trunkline.console.i18n import Translator
from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.reason import MAX_DEPTH, Reason, names_in, read_reason, required_names, text

SHANGHAI = ZoneInfo("Asia/Shanghai")
LANGUAGES = [
    str,
    alert_language("en", SHANGHAI),
    alert_language("zh", SHANGHAI),
    Translator("en").reason,
    Translator("zh").reason,
]

ODD_VALUES = ["", "\ud800", 7, 10**400, 1e300, float("nan"), True, None, [], [1], [["a"]], {"code": "refused"}]
SCALARS = st.one_of(st.text(max_size=3), st.integers(), st.floats(), st.booleans(), st.just("\ud800"))


def bodies(values: st.SearchStrategy[Any]) -> st.SearchStrategy[dict[str, Any]]:
    """Reasons with a known code and the right names of parameters, but with any values."""

    def with_code(code: str) -> st.SearchStrategy[dict[str, Any]]:
        required = dict.fromkeys(sorted(required_names(TEMPLATES[code])), values)
        optional = dict.fromkeys(sorted({*names_in(TEMPLATES[code]), "remedy"} - required.keys()), values)
        return st.fixed_dictionaries({**required, "code": st.just(code)}, optional=optional)

    return st.sampled_from(sorted(TEMPLATES)).flatmap(with_code)


def assert_can_be_shown_and_sent(reason: Reason) -> None:
    for language in LANGUAGES:
        language(reason).encode()
    assert all(isinstance(part, str) for part in reason.parts)
    sent = json.dumps(reason.as_json(), allow_nan=False, ensure_ascii=False).encode()
    assert read_reason(json.loads(sent), "") == reason


@pytest.mark.slow
@settings(max_examples=150)
@given(bodies(SCALARS | st.lists(SCALARS, max_size=2) | bodies(SCALARS)))
def test_whatever_is_read_can_be_shown_in_both_languages(body: dict[str, Any]) -> None:
    assert_can_be_shown_and_sent(read_reason(body, "the sentence"))


def test_no_value_of_any_parameter_makes_a_reason_that_cannot_be_shown() -> None:
    code_by_name = {name: code for code, template in TEMPLATES.items() for name in names_in(template)}
    for name, code in {**code_by_name, "remedy": "refused"}.items():
        usual = {other: 1 if other in ("at", "days") else "a" for other in names_in(TEMPLATES[code])}
        assert read_reason({**usual, "code": code}, "").code == code
        for value in ODD_VALUES:
            assert_can_be_shown_and_sent(read_reason({**usual, name: value, "code": code}, "the sentence"))


@pytest.mark.parametrize(
    "body",
    [
        {"code": "stale_verdict", "cause": {"code": "not_checked"}, "at": "yesterday"},
        {"code": "certificate_expires", "days": "few"},
        {"code": "certificate_expired", "date": 2030},
    ],
    ids=str,
)
def test_a_parameter_of_the_wrong_type_makes_the_reason_plain_text(body: dict[str, Any]) -> None:
    assert read_reason(body, "the sentence") == text("the sentence")


def test_a_sentence_cannot_double_its_length_at_each_level() -> None:
    code = next(code for code, template in TEMPLATES.items() if template.count("{zone}") > 1)
    body: Any = "a"
    for _ in range(MAX_DEPTH // 2):
        body = {**dict.fromkeys(names_in(TEMPLATES[code]), "a"), "code": code, "zone": body}
    assert read_reason(body, "the sentence") == text("the sentence")
