"""Whether a failed check is the server's problem or a local one, and how it is described."""

import errno
import resource
import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from trunkline.checks.errors import BadReply, describe_error
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason


def beneath(outer: Exception, inner: Exception) -> Exception:
    outer.__cause__ = inner
    return outer


DESCRIPTIONS = {
    "refused": (OSError(errno.ECONNREFUSED, ""), "refused"),
    "wrapped": (beneath(RuntimeError("all failed"), OSError(errno.ECONNREFUSED, "")), "refused"),
    "of several": (
        beneath(OSError("all failed"), ExceptionGroup("", [OSError(errno.EHOSTUNREACH, "")])),
        "unreachable",
    ),
    "no route": (OSError(errno.ENETUNREACH, ""), "the network is unreachable"),
    "the name": (socket.gaierror(socket.EAI_NONAME, "unknown"), "its name cannot be resolved: unknown"),
    "the handshake": (ssl.SSLError(1, "bad version"), "TLS handshake failed: bad version"),
    "cut off": (ConnectionResetError(), "the connection was lost"),
    "no answer": (BadReply(Reason("hung_up")), "the server closed the connection"),
    "unheard of": (RuntimeError("boom"), "RuntimeError: boom"),
}


@pytest.mark.parametrize(("error", "message"), DESCRIPTIONS.values(), ids=DESCRIPTIONS)
def test_failures_are_described_in_plain_language(error: Exception, message: str) -> None:
    assert message in str(describe_error(error))


@pytest.mark.parametrize("number", [errno.EMFILE, errno.ENFILE, errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT])
def test_missing_local_resources_do_not_count_against_the_server(number: int) -> None:
    with pytest.raises(CannotProbe, match=r"this (machine|process)"):
        describe_error(beneath(RuntimeError(""), OSError(number, "")))


def test_local_errors_inside_an_exception_group_do_not_count_against_the_server() -> None:
    with pytest.raises(CannotProbe, match="may not"):
        describe_error(ExceptionGroup("", [CannotProbe("may not")]))


@contextmanager
def without_file_descriptors() -> Iterator[None]:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (3, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


@pytest.mark.anyio
@pytest.mark.parametrize("protocol", ["tcp", "http", "https"])
async def test_prober_without_file_descriptors_reports_that_instead_of_down(protocol: str) -> None:
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": 0.3})
    await NetworkProber().check(monitor, "127.0.0.1", 9)  # loads all modules that are imported lazily
    with without_file_descriptors(), pytest.raises(CannotProbe, match="no free file descriptor"):
        await NetworkProber().check(monitor, "127.0.0.1", 9)
