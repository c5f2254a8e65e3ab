"""Messages about invalid documents never show a secret, whatever is wrong with it and wherever it was written."""

import json
from collections.abc import Callable
from typing import Any

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st

from trunkline.documents.reading.read import read_texts
from trunkline.errors import DocumentError

MARK = "s3cr3tmark"
NUMBER = 7351946028

MONITOR = {"name": "web", "protocol": "http"}
KEY = {"name": "k.", "secret": "bm90IGEgc2VjcmV0"}
ZONE = {"name": "example.com", "records": [{"type": "NS", "data": "ns1.example.net."}]}

PLACES: dict[str, Callable[[Any], Any]] = {
    "a header": lambda value: {"monitors": [{**MONITOR, "headers": {"X-Custom": value}}]},
    "all headers": lambda value: {"monitors": [{**MONITOR, "headers": value}]},
    "the variable of a header": lambda value: {"monitors": [{**MONITOR, "header_env": {"Authorization": value}}]},
    "all variables": lambda value: {"monitors": [{**MONITOR, "header_env": value}]},
    "the body of a request": lambda value: {"monitors": [{**MONITOR, "method": "POST", "request_body": value}]},
    "the URL of a channel": lambda value: {"contact_groups": [{"name": "ops", "channels": [{"url": value}]}]},
    "its variable": lambda value: {"contact_groups": [{"name": "ops", "channels": [{"url_env": value}]}]},
    "a channel": lambda value: {"contact_groups": [{"name": "ops", "channels": [value]}]},
    "all channels": lambda value: {"contact_groups": [{"name": "ops", "channels": value}]},
    "all groups": lambda value: {"contact_groups": value},
    "a TSIG secret": lambda value: {"zones": [{**ZONE, "tsig": {**KEY, "secret": value}}]},
    "a TSIG key": lambda value: {"zones": [{**ZONE, "tsig": value}]},
    "the key of updates": lambda value: {"zones": [{**ZONE, "updates": [{"key": value}]}]},
    "the secret of updates": lambda value: {"zones": [{**ZONE, "updates": [{"key": {**KEY, "secret": value}}]}]},
    "all updates": lambda value: {"zones": [{**ZONE, "updates": value}]},
    "documents without a list": lambda value: {"monitors": {**MONITOR, "headers": {"X-Custom": value}}},
    "zones without a list": lambda value: {"zones": {**ZONE, "tsig": {"secret": value}}},
    "groups without a list": lambda value: {"contact_groups": {"name": "ops", "channels": [{"url": value}]}},
}

SECRETS = st.sampled_from(
    [MARK, NUMBER, float(NUMBER), f"{MARK}é", f"{MARK}\n", f"Bearer {MARK}", f"mailto://gtm:{MARK}@mail.example.com",
     f"https://hooks.example.com/{MARK}", f"hmac-sha256:key:{MARK}=", f"{MARK}/\u200b", f"{MARK} " * 2000]
)  # fmt: skip
WRONG = st.recursive(
    SECRETS,
    lambda inner: st.one_of(
        st.lists(inner, min_size=1, max_size=2),
        st.dictionaries(st.sampled_from(["Authorization", "X Y", "name", "url", f"Bearer {MARK}"]), inner, min_size=1),
    ),
    max_leaves=3,
)


def errors_of(text: str) -> str:
    """All that users and programs see of the errors; empty if there are none."""
    try:
        read_texts([("gtm.yaml", text)])
    except DocumentError as error:
        return "\n".join([str(error), *(f"{problem.field} {problem.reason.as_json()}" for problem in error.problems)])
    return ""


@pytest.mark.slow
@pytest.mark.parametrize("place", PLACES)
@given(value=WRONG)
@example(value={"name": f"{MARK}/\u200b"})
def test_no_secret_in_errors_about_values(place: str, value: Any) -> None:
    text = json.dumps(PLACES[place](value), ensure_ascii=False)
    errors = errors_of(text)
    assert MARK not in errors
    is_name_of_group = place == "all groups" and f'"name": {NUMBER}' in text  # all users may read it
    assert str(NUMBER) not in errors or is_name_of_group


@pytest.mark.parametrize(
    ("fields", "shown"),
    [({"headers": {f"Bearer {MARK}": "x"}}, "headers.(hidden)"), ({f"Bearer {MARK}": "x"}, "Bearer…")],
)
def test_no_secret_in_errors_about_names_of_fields(fields: dict[str, Any], shown: str) -> None:
    errors = errors_of(json.dumps({"monitors": [{**MONITOR, **fields}]}))
    assert shown in errors
    assert MARK not in errors


PARTS_OF_URLS = {
    "a path": {"path": f"health?token={MARK}"},
    "a path with other characters": {"path": f"/health?user=gtm&token={MARK} é"},
    "a long path": {"path": f"health/{'x' * 40}?token={MARK}"},
    "a host": {"host": f"gtm:{MARK}@www.example.com"},
}


@pytest.mark.parametrize("place", PARTS_OF_URLS)
def test_no_secret_in_errors_about_parts_of_urls(place: str) -> None:
    errors = errors_of(json.dumps({"monitors": [{**MONITOR, **PARTS_OF_URLS[place]}]}, ensure_ascii=False))
    assert "(hidden)" in errors
    assert MARK[-4:] not in errors


BROKEN = (
    "*{}",
    "&{} *x",
    "!{} x",
    "%{}",
    "@{}",
    "`{}",
    '"a" {}',
    "'a' {}",
    '"\\{}',
    "[{}",
    '"{}',
    "{}: x: y",
    "{}\udcfc",
)


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("broken", BROKEN, ids=ascii)
@pytest.mark.parametrize("flow", [True, False])
def test_no_secret_in_syntax_errors(place: str, broken: str, flow: bool) -> None:
    text = yaml.safe_dump(PLACES[place]("VALUE"), default_flow_style=flow, width=40)
    errors = errors_of(text.replace("VALUE", broken.format(MARK)))
    assert MARK[1:] not in errors
