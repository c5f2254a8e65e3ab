"""Reads the reports that another node relays.

An agent's invalid message is refused, which harms only that agent. A node relays the reports of all locations together,
so only the invalid entry is left out.
"""

from typing import Annotated, Any

from pydantic import ValidationError, ValidatorFunctionWrapHandler, WrapValidator
from pydantic_core import PydanticOmit

from trunkline.checks.agent_protocol import CheckReport, LookupReport, Reports
from trunkline.runtime.logs import log


def _omit_if_invalid(entry: Any, validate: ValidatorFunctionWrapHandler) -> Any:
    try:
        return validate(entry)
    except ValidationError as error:
        problem = error.errors()[0]
        field = ".".join(map(str, problem["loc"]))
        log.warning(f"a report that another node has relayed is ignored: {field}: {problem['msg']}")
        raise PydanticOmit from None


class RelayedReports(Reports):
    """The valid reports and lookups of one location."""

    reports: tuple[Annotated[CheckReport, WrapValidator(_omit_if_invalid)], ...]
    lookups: tuple[Annotated[LookupReport, WrapValidator(_omit_if_invalid)], ...] = ()
