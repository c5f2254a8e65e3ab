"""The query log: writes one line for each sampled query. `settings.dns.query_log` sets how many are sampled."""

import asyncio
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from typing import Any

import dns.name
import dns.rcode
import dns.rdatatype
import structlog

from trunkline.engine import Engine, Sample
from trunkline.runtime.logs import QUERIES

log: Any = structlog.get_logger(QUERIES)

READ_INTERVAL = 1.0
"""Seconds between two reads of the samples in the engine."""


async def write_query_log(engine: Engine, examine: Callable[[Sequence[Sample]], bool]) -> None:
    """Logs the sampled queries until cancelled. Writes in a thread, because that may block.

    `examine` sees all samples, and says whether to log them.
    """
    while True:
        samples = engine.take_samples()
        if samples and examine(samples):
            await asyncio.to_thread(_write, samples)
        await asyncio.sleep(READ_INTERVAL)


def log_fields(sample: Sample) -> dict[str, Any]:
    """The fields of the log line. The name is escaped as in zone files (RFC 1035 section 5.1), so it is printable."""
    name, type_ = _question(sample)
    return {
        "timestamp": f"{datetime.fromtimestamp(sample.at, UTC):%Y-%m-%dT%H:%M:%S.%fZ}",
        "asker": sample.client,
        "subnet": sample.subnet,
        "transport": sample.transport,
        "name": name,
        "type": type_,
        "code": dns.rcode.to_text(dns.rcode.Rcode.make(sample.code)),
        "steered": sample.steered,
        "line": sample.line,
        "answers": sample.answers,
        "size": sample.size,
    }


def _write(samples: Sequence[Sample]) -> None:
    bound = log.bind()  # otherwise each line would set up a logger
    for sample in samples:
        bound.info("query", **log_fields(sample))


def _question(sample: Sample) -> tuple[str | None, str | None]:
    if sample.question is None:
        return None, None
    wire, type_ = sample.question
    name, _ = dns.name.from_wire(wire, 0)
    return name.to_text(omit_final_dot=True), dns.rdatatype.to_text(dns.rdatatype.RdataType.make(type_))
