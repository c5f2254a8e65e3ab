"""For how long an observer counts as failing."""

import time

from trunkline.runtime.observers import CALM_TIME, Observers


def call(observers: Observers, *, fails: bool) -> None:
    with observers.guard("charts"):
        if fails:
            raise KeyError("an internal error")


def test_time_alone_repairs_no_observer():
    observers = Observers()
    call(observers, fails=True)
    assert list(observers.failing(time.monotonic() + CALM_TIME)) == ["charts"]
    call(observers, fails=False)
    assert not observers.failing(time.monotonic() + CALM_TIME)


def test_an_observer_that_fails_now_and_then_is_one_failure(capsys):
    observers = Observers()
    began = time.monotonic()
    for fails in (True, False) * 3:
        call(observers, fails=fails)
        assert list(observers.failing(began)) == ["charts"]
    assert capsys.readouterr().out.count("internal error in charts;") == 1
