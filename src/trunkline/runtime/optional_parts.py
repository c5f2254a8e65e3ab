"""The optional parts of an installation: the web console and alerts."""

from importlib.util import find_spec

from trunkline.errors import NotInstalled

CONSOLE = "nicegui"
"""The package that only the web console needs."""

ALERTS = "apprise"
"""The package that only alerts need."""


def has_alerts() -> bool:
    """Whether this node can send alerts."""
    return find_spec(ALERTS) is not None


def has_console() -> bool:
    """Whether this installation has the web console."""
    return find_spec(CONSOLE) is not None


def require_console() -> None:
    """Raises NotInstalled if this installation has no web console."""
    if not has_console():
        raise NotInstalled(f"the web console is not installed: pip install {CONSOLE}")
