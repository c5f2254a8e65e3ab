"""One number chooses the timing of checks and the TTL, and checks ask for the name that users type."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.documents.config import Config
from trunkline.documents.failover_time import detection_time, monitor_detection_time
from trunkline.errors import DocumentError
from trunkline.scenarios.presets import read_scenario
from trunkline.scenarios.within import TIMINGS, read_within, timing_within

SERVERS = {"name": "www.example.com", "primary": ["127.1.1.1"], "standby": ["127.2.2.2"]}


def set_up(**parameters: Any) -> Config:
    return Config.of(read_scenario("active_standby", SERVERS | parameters).documents())


def timing_of(config: Config) -> tuple[float | None, ...]:
    (monitor,) = config.monitors.values()
    (domain,) = config.access_domains.values()
    return monitor.interval, monitor.timeout, monitor.evaluation_count, monitor.retry_interval, domain.ttl


def promise_of(config: Config) -> int:
    (monitor,) = config.monitors.values()
    (domain,) = config.access_domains.values()
    return monitor_detection_time(monitor) + domain.ttl


@pytest.mark.parametrize(
    ("typed", "seconds"),
    [
        (30, 30), (12.5, 12.5), ("30", 30), ("30s", 30), (" 30 S ", 30), ("1m30s", 90), ("1m30", 90), ("1.5m", 90),
        ("1 min 30 sec", 90), ("2m", 120), ("2 minutes", 120), ("1h", 3600), ("３０秒", 30), ("1分30秒", 90),
    ],
)  # fmt: skip
def test_durations_are_read_as_people_type_them(typed: Any, seconds: float) -> None:
    assert read_within(typed) == seconds


@pytest.mark.parametrize(
    ("parameters", "message"),
    [
        *[({"within": typed}, "is not a duration") for typed in ("", "s", "fast", "-30", "500ms", "nan", True, [30])],
        ({"within": "9s"}, "within: 9 s is too short"),
        ({"within": "0s"}, "choose 10s or more"),
        ({"within": "30s", "ttl": 60}, "within: with ttl 60, users move within"),
        ({"within": "30s", "interval": 15.0, "timeout": 5.0}, "with interval 15, timeout 5, users move within"),
    ],
)
def test_a_promise_that_cannot_be_kept_is_refused(parameters: dict[str, Any], message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        set_up(**parameters)
    assert message in str(refused.value)


@pytest.mark.parametrize(
    ("parameters", "timing"),
    [
        ({}, (10, 5, 3, 1, 60)),
        ({"retry_interval": 2.0}, (10, 5, 3, 2, 60)),
        ({"within": "10s"}, (1, 1, 3, 0.25, 4)),
        ({"within": "29s"}, (1, 1, 3, 0.25, 4)),
        ({"within": "30s"}, (5, 2, 3, 1, 15)),
        ({"within": "1m"}, (5, 2, 3, 1, 15)),
        ({"within": "90s"}, (10, 5, 3, 1, 60)),
        ({"within": "1h"}, (10, 5, 3, 1, 60)),
        ({"within": "30s", "ttl": 10, "timeout": 4.0}, (5, 4, 3, 1, 10)),
        ({"within": "30s", "interval": 1.0}, (1, 1, 3, 1, 15)),
        ({"within": "2m", "timeout": 12.0}, (12, 12, 3, 1, 60)),
    ],
)
def test_within_fills_in_the_values_that_are_not_given(parameters: dict[str, Any], timing: tuple[float, ...]) -> None:
    assert timing_of(set_up(**parameters)) == timing


@given(st.sampled_from(list(TIMINGS)) | st.integers(min(TIMINGS), 200))
def test_the_printed_time_is_never_longer_than_the_chosen_one(seconds: int) -> None:
    assert promise_of(set_up(within=seconds)) <= seconds


@pytest.mark.parametrize(
    ("parameters", "host"),
    [
        ({}, "www.example.com"),
        ({"protocol": "https", "name": "Shop.Example.com."}, "shop.example.com"),
        ({"name": "*.example.com"}, "any.example.com"),
        ({"name": "例子.example.com"}, "xn--fsqu00a.example.com"),
        ({"name": r"a\$b.example.com"}, None),
        ({"type": "CNAME", "primary": ["a.cdn.example"], "standby": ["b.cdn.example"]}, "www.example.com"),
        ({"host": "www.example.org"}, "www.example.org"),
        ({"host": ""}, None),
        ({"protocol": "tcp", "port": 80}, None),
    ],
)
def test_checks_ask_for_the_name_that_users_type(parameters: dict[str, Any], host: str | None) -> None:
    (monitor,) = set_up(**parameters).monitors.values()
    assert monitor.model_dump().get("host") == host


@pytest.mark.parametrize(("within", "timeout"), [(10, 1), (30, 7), (90, 10)])
def test_mail_gets_the_longest_timeout_that_keeps_the_promise(within, timeout):
    timing = timing_within(within, tcp_port=25)
    assert timing.timeout == timeout
    assert detection_time(**timing.monitor_fields()) + timing.ttl <= within
