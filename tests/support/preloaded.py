"""Loads and builds, once for all processes forked later, what each node, console or command would do by itself.

Importing this module does the work, because that is all that a fork server can be asked to do.
"""

import gc
import os
import sys
from importlib import import_module
from pathlib import Path
from pkgutil import walk_packages

from nicegui.storage import Storage

import trunkline
from tests.support.checked_reasons import MISTAKES_FILE, check_reasons
from trunkline.api import bodies
from trunkline.api.app import create_bare_app
from trunkline.api.router import LateRoute
from trunkline.impact.gaps import upkeep
from trunkline.replication.schema import own_schema

LIBRARIES = (
    "anyio._backends._asyncio",
    "apprise",
    "cryptography.x509",
    "httpcore",
    "ifaddr",
    "rich.live",
    "uvicorn.protocols.http.auto",
    "uvicorn.protocols.websockets.auto",
)
"""What the program or another library loads at its first use."""

LEFT_OUT = "trunkline.alerts.send"
"""Importing it changes how the process makes connections."""


class _StorageFolder:
    """NiceGUI reads this variable when it is imported, which here is before a console sets it."""

    def __get__(self, *_: object) -> Path:
        return Path(os.environ["NICEGUI_STORAGE_PATH"]).resolve()


def _load_modules() -> None:
    own_modules = [module.name for module in walk_packages(trunkline.__path__, "trunkline.")]
    for name in (*own_modules, *LIBRARIES):
        if name != LEFT_OUT:
            import_module(name)


def _build_routes() -> None:
    for route in create_bare_app().routes:
        if isinstance(route, LateRoute) and route.response_model:  # reading it builds the route
            bodies._adapter(route.response_model)


gc.disable()
if MISTAKES_FILE in os.environ:  # only pytest sets it
    check_reasons(Path(os.environ[MISTAKES_FILE]))
_load_modules()
Storage.path = _StorageFolder()
upkeep.MAX_TABLE_DAYS = sys.maxsize  # no test may fail because the built-in line table has grown old
own_schema()
_build_routes()
gc.freeze()
gc.enable()
