"""What the HTTP API returns: frozen dataclasses without logic, which the server and its clients share.

They have no slots, because the client derives classes from them that are dictionaries too.
"""

from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from trunkline.results import answers as answers
    from trunkline.results import checks as checks
    from trunkline.results import diagnostics as diagnostics
    from trunkline.results import doctor as doctor
    from trunkline.results import documents as documents
    from trunkline.results import incidents as incidents
    from trunkline.results import joining as joining
    from trunkline.results import line_table as line_table
    from trunkline.results import logs as logs
    from trunkline.results import node_status as node_status
    from trunkline.results import nodes as nodes
    from trunkline.results import problems as problems
    from trunkline.results import security as security
    from trunkline.results import servers as servers
    from trunkline.results import shares as shares
    from trunkline.results import sign_in as sign_in
    from trunkline.results import status as status
    from trunkline.results import status_types as status_types
    from trunkline.results import traffic as traffic
    from trunkline.results import weak_points as weak_points
else:

    def __getattr__(name: str) -> object:
        """Imports a module on first use, as in `results.logs.LoggedAlert`.

        Creating all dataclasses would take a fifth of a command's time, and a command needs few of them.
        """
        module = f"{__name__}.{name}"
        if find_spec(module) is None:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return import_module(module)
