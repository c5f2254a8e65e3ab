"""Query log lines: always printable, and JSON in both log formats."""

import json
from collections.abc import Iterator

import pytest
import structlog

from trunkline.engine import Sample
from trunkline.node.query_log import log_fields
from trunkline.runtime.logs import QUERIES, set_up_logs

SAMPLE = Sample(1.5, "192.0.2.1", None, "udp", (b"\x03www\x04test\x00", 65), 23, True, "telecom", 2, 90)


@pytest.fixture(autouse=True)
def restored_logging() -> Iterator[None]:
    yield
    structlog.reset_defaults()


@pytest.mark.parametrize(
    ("question", "name", "type"),
    [
        ((b"\x03www\x04test\x00", 65), "www.test", "HTTPS"),
        ((b"\x00", 65_280), ".", "TYPE65280"),
        ((b'\x07a\nb\x1b[2J\x04\xe9"\\.\x00', 1), r"a\010b\027[2J.\233\"\\\.", "A"),
        (None, None, None),
    ],
)
def test_names_are_written_in_zone_file_syntax(
    question: tuple[bytes, int] | None, name: str | None, type: str | None
) -> None:
    fields = log_fields(SAMPLE._replace(question=question))
    assert (fields["name"], fields["type"], fields["code"]) == (name, type, "BADCOOKIE")


@pytest.mark.parametrize("form", ["text", "json"])
def test_lines_are_json_in_both_formats_and_name_their_logger(form: str, capsys: pytest.CaptureFixture[str]) -> None:
    set_up_logs(form)
    structlog.get_logger("trunkline").info("a sentence")
    structlog.get_logger(QUERIES).info("query", **log_fields(SAMPLE))
    sentence, query = capsys.readouterr().err.splitlines()
    assert QUERIES not in sentence
    assert json.loads(query) == {
        "logger": "trunkline.queries",
        "level": "info",
        "event": "query",
        "timestamp": "1970-01-01T00:00:01.500000Z",
        "asker": "192.0.2.1",
        "subnet": None,
        "transport": "udp",
        "name": "www.test",
        "type": "HTTPS",
        "code": "BADCOOKIE",
        "steered": True,
        "line": "telecom",
        "answers": 2,
        "size": 90,
    }
