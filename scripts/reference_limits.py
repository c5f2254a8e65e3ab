"""The limits for the reference: those of a field or an option, and the page with all others."""

import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from pydantic import TypeAdapter

from trunkline.alerts.attempt import READ_LIMIT as ALERT_LIMIT
from trunkline.api import activity, pagination
from trunkline.checks.agent_protocol import MAX_REPORTS
from trunkline.cli.downloads import READ_LIMIT as DOWNLOAD_LIMIT
from trunkline.console.line_table import MAX_FILE_SIZE
from trunkline.control.sign_in import provider
from trunkline.control.transfers.exchange import MAX_MEGABYTES, TRANSFER_TIMEOUT
from trunkline.documents.document import Name
from trunkline.documents.reading import read, text_length, yaml_text
from trunkline.documents.validation.check import MAX_LIST_LENGTH
from trunkline.documents.zones import reader, records
from trunkline.importers.by_line import sheet_limits
from trunkline.line_tables.formats import text
from trunkline.line_tables.formats.format import MAX_ROWS
from trunkline.lines.layer import MAX_DISTINCT_FACTS
from trunkline.replication.etcd import client as etcd
from trunkline.results.line_table import MAX_FILE_BYTES
from trunkline.runtime.read_limit import FROM_NODE, ReadLimit

ENGINE = Path(__file__).parents[1] / "engine" / "src"
BOUNDS = ("ge", "gt", "le", "min_length", "max_length")

Translate = Callable[[str], str]
"""Returns an English text in the language of a page."""


def in_english(text: str) -> str:
    return text


def bounds(metadata: Iterable[Any]) -> dict[str, float]:
    """The constraints in the annotations of a field."""
    constraints: dict[str, float] = {}
    for annotation in metadata:
        constraints |= bounds(getattr(annotation, "metadata", ()))
        for name in BOUNDS:
            value = getattr(annotation, name, None)
            if value is not None:
                constraints[name] = value
    return constraints


def number(value: float) -> str:
    """The number as a text, such as 86,400 or 0.5."""
    if value == int(value):
        value = int(value)
    return f"{value:,}"


def span(minimum: float | None, maximum: float | None, t: Translate = in_english) -> str:
    """The range in words: "1 to 100", "at least 1", "at most 100", or an empty text."""
    if minimum is None:
        return "" if maximum is None else t("at most {maximum}").format(maximum=number(maximum))
    if maximum is None:
        return t("at least {minimum}").format(minimum=number(minimum))
    return t("{minimum} to {maximum}").format(minimum=number(minimum), maximum=number(maximum))


def limits() -> Iterator[str]:
    """The limits that do not belong to one field or option."""
    yield "# Sizes and numbers\n"
    yield (
        "The limits of each field are in [Configuration](documents.md), those of options in "
        "[Command line](command-line.md), and those of request parameters in `/openapi.json`. "
        "The numbers of references between objects are [settings](documents.md#limits).\n"
    )
    for title, rows in _tables().items():
        yield f"## {title}\n\n| what | at most |\n|---|---:|"
        for subject, limit in rows.items():
            cell = limit if isinstance(limit, str) else number(limit)
            yield f"| {subject} | {cell} |"
        yield ""


def _tables() -> dict[str, dict[str, float | str]]:
    return {
        "Configuration": {
            "a file or the body of a request, also after expansion": f"{text_length.MAX_BODY >> 20} MiB",
            "the body of an apply or its plan, with a token that may write": f"{text_length.MAX_WRITE >> 20} MiB",
            "characters of an object's name": TypeAdapter(Name).json_schema()["maxLength"],
            "characters of a value without a limit of its own": text_length.MAX_VALUE,
            "levels of lists and mappings in YAML": yaml_text.MAX_DEPTH,
            "fields of one mapping in YAML": yaml_text.MAX_FIELDS,
            "values that aliases repeat in one YAML file": yaml_text.MAX_REPEATED,
            "problems after which reading stops": read.MAX_PROBLEMS,
            "pools of an access domain, or addresses of a pool, whatever the settings allow": MAX_LIST_LENGTH,
        },
        "Zones": {
            "bytes of a domain name (RFC 1035)": 255,
            "bytes of a label (RFC 1035)": 63,
            "bytes of a record set": records.MAX_SET_SIZE,
            "characters of a line or a record in a zone file": text_length.MAX_VALUE,
            "records in a zone file": reader.MAX_RECORDS,
            "problems after which reading a zone file stops": reader.MAX_PROBLEMS,
            "`$INCLUDE` in a zone file": reader.MAX_INCLUDES,
        },
        "Exports of other providers": {
            "a file": f"{text_length.MAX_BODY >> 20} MiB",
            "an xlsx file after unpacking": f"{sheet_limits.MAX_UNPACKED_BYTES >> 20} MiB",
            "rows of a table, without the empty rows of a CSV file": sheet_limits.MAX_ROWS,
            "cells of a row": sheet_limits.MAX_COLUMNS,
            "cells of an xlsx file": sheet_limits.MAX_XLSX_CELLS,
            "cells of a CSV file": sheet_limits.MAX_CSV_CELLS,
        },
        "DNS messages": {
            "records in an answer of an access domain": _of_engine("snapshot/steered.rs", "MAX_STEERED_RECORDS"),
            "bytes of a response over UDP": _of_engine("wire/edns.rs", "MAX_UDP_PAYLOAD"),
            "bytes of a query over UDP": _of_engine("datagram.rs", "MAX_QUERY_LENGTH"),
            "bytes of a query over TCP": _of_engine("serve/connection.rs", "MAX_QUERY_LENGTH"),
        },
        "Files for the line table": {
            "a file": f"{MAX_FILE_BYTES >> 30} GiB",
            "a file that is imported in the console": f"{MAX_FILE_SIZE >> 30} GiB",
            "a text after decompression": f"{text.MAX_SIZE >> 30} GiB",
            "rows": MAX_ROWS,
            "lines of a text, including comments": text.MAX_LINES,
            "bytes of one line": text.MAX_LINE_BYTES - 1,
            "different combinations of values in a layer": MAX_DISTINCT_FACTS,
        },
        "Responses of other programs": {
            "bytes that are used of a response to an alert": ALERT_LIMIT.body_bytes,
            "bytes that a connection for an alert may deliver": 2 * ALERT_LIMIT.body_bytes,
            "seconds of such a connection": ALERT_LIMIT.seconds,
            "a response of the identity provider": f"{provider.MAX_RESPONSE >> 20} MiB in {provider.TIMEOUT:g} s",
            "a response of etcd": f"{etcd.MAX_RESPONSE >> 20} MiB in {etcd.TIMEOUT:g} s",
            "a transfer from a primary server": f"{MAX_MEGABYTES} MB in {TRANSFER_TIMEOUT:g} s",
            "a node's response to a node or an agent": f"{FROM_NODE.body_bytes >> 30} GiB",
            "its seconds": _seconds_of(FROM_NODE),
            "seconds of a command's download for the line table": _seconds_of(DOWNLOAD_LIMIT),
        },
        "HTTP API": {
            "entries in one page of a list": pagination.MAX_LIMIT,
            "seconds that a request waits for a change": activity.MAX_WAIT,
            "reports in one request of an agent": MAX_REPORTS,
        },
    }


def _seconds_of(limit: ReadLimit) -> str:
    return f"{limit.seconds:g}, and 1 for each {number(limit.slowest_rate)} bytes"


def _of_engine(file: str, constant: str) -> int:
    (value,) = re.findall(rf"const {constant}: \w+ = ([\d_]+);", (ENGINE / file).read_text())
    return int(value)
