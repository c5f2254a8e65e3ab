"""Lets most commands start without importing Pydantic.

Typer would use Pydantic to convert every parameter, even plain texts and missing values.
"""

from collections.abc import Iterable
from pathlib import Path
from typing import Any


class PlainValues:
    """Replaces Typer's converter of a parameter. Typer's converter is called only for values that need a check."""

    def coerce(self, value: Any, param: Any, ctx: Any) -> Any:
        """The value as the command gets it. Raises a usage error. Typer defines the names of this interface."""
        is_list = param.multiple or param.nargs == -1
        if value is None:
            return None
        if is_list and value in ((), []):
            return None if param.default is None else []
        value_type = param.type_descriptor.annotation
        settings = param.type_descriptor.parameter_info
        if settings.parser is None:
            if value_type is str and _is_text(value):
                return value
            if value_type == list[str] and isinstance(value, list | tuple) and all(map(_is_text, value)):
                return list(value)
            if value_type in (bool, int, float) and type(value) is value_type:  # a flag, or a default
                return value
            if value_type is Path and _accepts_any_path(settings):
                return Path(value)
        # Call the method of the class, because `skip_needless_checks` has replaced that of the instance.
        typers_converter = type(param).get_runtime_param(param)
        return typers_converter.coerce(value, param=param, ctx=ctx)


def skip_needless_checks(parameters: Iterable[Any]) -> None:
    """Lets the parameters of a command convert their values with `PlainValues`."""
    for parameter in parameters:
        parameter.get_runtime_param = PlainValues


def _is_text(value: object) -> bool:
    return isinstance(value, str) and value.isprintable()


def _accepts_any_path(settings: Any) -> bool:
    has_condition = settings.exists or settings.readable or settings.writable or settings.resolve_path
    return bool(settings.file_okay and settings.dir_okay and not has_condition)
