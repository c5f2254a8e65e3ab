"""Finds Chromium for benchmarks and screenshots."""

import shutil

WINDOWLESS = "chromium-headless-shell"
"""Chromium without a user interface, which needs a third of the CPU time for a page."""

MISSING = "there is no Chromium here: install Debian's package `chromium`, or run `make browser`"


def find_chromium(*, windowless: bool = False) -> str | None:
    """The path of Chromium, or None; with `windowless` preferably the headless shell."""
    names = ["chromium", "chromium-browser", "google-chrome"]
    if windowless:
        names.insert(0, WINDOWLESS)
    for name in names:
        if path := shutil.which(name):
            return path
    return None
