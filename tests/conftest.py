"""Settings for all tests: which are slow, in which order they run, and how Hypothesis and asyncio run them."""

import gc
import logging
import os
import re
import sys
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
import structlog
from hypothesis import settings
from hypothesis.internal.conjecture import providers
from hypothesis.internal.constants_ast import Constants

from tests.support import cpu_time
from tests.support.checked_reasons import check_reasons, take_mistakes
from tests.support.forked_worker import fork_workers
from tests.support.marks import SKIP_TRANSLATIONS, runs
from tests.support.memory_folder import keep_files_in_memory
from tests.support.normal_priority import keep_priority
from tests.support.patience import lengthen_limits
from tests.support.timers import use_timers
from trunkline.checks.time_limit import TimeLimit
from trunkline.control import dns_client
from trunkline.runtime import supervise

TESTS = Path(__file__).parent

SLOW_FOLDERS = ("guides", "stories", "secondaries", "bench")
"""All tests of these folders have the marker `slow`."""

SLOW_FILE = re.compile(rb"^pytestmark = .*\bpytest\.mark\.slow\b", re.MULTILINE)
"""The line that gives all tests of a file the marker `slow`."""

TIMER_FOLDERS = ("simulation", "previews")
"""All tests of these folders have the marker `timers`: they have their own clock, or wait for the loops."""

PATIENT_FOLDERS = ("api", "cli", "control", "node")
"""In the tests of these folders, the time limits of `tests.support.patience` are long."""

FIRST_FOLDERS = ("console", *SLOW_FOLDERS, "cli", "api", "replication", "line_tables", "node", "importers")
"""The folders with the longest files start first, so that no process is left alone with such a file at the end."""

LOG_PROCESSORS = (
    structlog.processors.add_log_level,
    structlog.processors.TimeStamper("iso"),
    structlog.dev.ConsoleRenderer(colors=False, exception_formatter=structlog.dev.plain_traceback),
)

gc.disable()  # until the tests are collected: what their modules load stays in use
os.environ["TRUNKLINE_RESOLVER"] = "127.0.0.1:9"  # no node or agent of a test asks the resolver of this machine
keep_priority()
fork_workers()
settings.register_profile("trunkline", deadline=None, derandomize=True, max_examples=runs(100))  # always the same ones
settings.load_profile("trunkline")
# Hypothesis would parse all loaded modules for constants. That takes seconds, and gives a lone test other examples.
providers.is_local_module_file = lambda path: False
providers.constants_from_imports = lambda modules: Constants()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--cpu-time", choices=cpu_time.GROUPS, help="print the CPU time of each folder, file or test")


def pytest_configure(config: pytest.Config) -> None:
    wrong_reasons = tempfile.NamedTemporaryFile(prefix="trunkline-wrong-reasons-")  # noqa: SIM115
    config.add_cleanup(wrong_reasons.close)
    check_reasons(Path(wrong_reasons.name))
    if config.option.markexpr in ("not slow", "not long_form", "slow and not long_form"):
        keep_files_in_memory(config)
    if group := config.getoption("--cpu-time", None):
        config.pluginmanager.register(cpu_time.CpuTime(group))


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """A quick run does not load the folders and files that have only slow tests."""
    return True if _is_quick_run(config) and _has_only_slow_tests(collection_path) else None


def _has_only_slow_tests(path: Path) -> bool:
    if path.match("test_*.py"):
        return bool(SLOW_FILE.search(path.read_bytes()))
    return path.name in SLOW_FOLDERS and path.parent == TESTS


def _is_quick_run(config: pytest.Config) -> bool:
    return config.option.markexpr == "not slow"


def top_folder(item: pytest.Item) -> str:
    """The folder in `tests` that contains a test, also in a subfolder."""
    return item.path.parts[len(TESTS.parts)]


def pytest_itemcollected(item: pytest.Function) -> None:
    """Marks the tests of slow folders, and tests that start the browser or a console, or need root or translations."""
    uses_console = "launched_browser" in item.fixturenames or "shared_console" in item.fixturenames
    if top_folder(item) in SLOW_FOLDERS or uses_console or item.get_closest_marker("needs_root"):
        item.add_marker("slow")
    if item.get_closest_marker("translation"):
        item.add_marker("slow")
        item.add_marker(pytest.mark.skipif(SKIP_TRANSLATIONS, reason="SKIP_TRANSLATIONS is set"))
    if top_folder(item) in TIMER_FOLDERS or item.get_closest_marker("slow"):
        item.add_marker("timers")
    if item.get_closest_marker("slow_cases") and any(item.callspec.indices.values()):
        item.add_marker("slow")
    if item.get_closest_marker("sampled_cases") and sum(item.callspec.indices.values()) % 3:
        item.add_marker("slow")
        item.add_marker("long_form")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Sorts the tests by folder. The processes keep this order because the Makefile passes `--no-loadscope-reorder`."""
    positions = {folder: position for position, folder in enumerate(FIRST_FOLDERS)}
    items.sort(key=lambda item: positions.get(top_folder(item), len(FIRST_FOLDERS)))


def pytest_collection_finish() -> None:
    """Switches the garbage collector on. It runs less often than usual, and skips the modules and collected tests."""
    gc.freeze()
    gc.set_threshold(200_000, 50)
    gc.enable()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """This is no fixture, because it must precede those that start a node for a whole file."""
    use_timers(item.get_closest_marker("timers") is not None)


@pytest.fixture(scope="session")
def anyio_backend() -> str:
    """Tests with the marker `anyio` run on asyncio."""
    return "asyncio"


@pytest.fixture
def quick_restarts(monkeypatch: pytest.MonkeyPatch) -> None:
    """A task that has failed starts again almost at once."""
    monkeypatch.setattr(supervise, "RESTART_DELAY", 0.01)


@pytest.fixture
def short_dns_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """For tests in which no other name server answers."""
    monkeypatch.setattr(dns_client, "QUERY_TIMEOUT", 0.05)


@pytest.fixture
def harmless_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    """A silent server or a closed connection gives a result, even if a busy machine has paused the test meanwhile."""
    monkeypatch.setattr(TimeLimit, "paused", False)


@pytest.fixture(autouse=True)
def clean_process(request: pytest.FixtureRequest) -> Iterator[None]:
    """Prepares the process for a test, and fails the test if it has made a reason that does not fit its text.

    This is one fixture, because each further one would add seconds to a run of all tests.
    """
    _log_plain_tracebacks()
    # `set_up_logs` replaces the hooks by which pytest notices errors in threads and finalizers.
    hooks = logging.lastResort, threading.excepthook, sys.unraisablehook
    with pytest.MonkeyPatch.context() as patch:
        if top_folder(request.node) in PATIENT_FOLDERS:
            lengthen_limits(patch)
        yield
    logging.lastResort, threading.excepthook, sys.unraisablehook = hooks
    if mistakes := take_mistakes():
        pytest.fail(mistakes, pytrace=False)


def _log_plain_tracebacks() -> None:
    """As a node does. structlog's default would block the event loop for a second."""
    structlog.reset_defaults()  # an earlier test may have called `set_up_logs`
    structlog.configure(processors=list(LOG_PROCESSORS))
