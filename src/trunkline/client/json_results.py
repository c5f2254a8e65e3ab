"""Results that have two forms at once: a type of `results`, and the JSON that they were decoded from.

`row.answer` is a tuple and `row["answer"]` a list. A result is a real dictionary, and a list of results a real list,
because `json.dumps` and many other functions accept nothing else.
"""

from collections.abc import Callable, Hashable, Mapping
from dataclasses import fields
from functools import cache, partial
from typing import Any, SupportsIndex, cast

lazy from yaml.representer import Representer, SafeRepresenter


def with_json[T](result: T, body: Any) -> T:
    """Makes a result, and every result in it, also usable as the JSON `body` that it was decoded from."""
    if isinstance(result, tuple):
        return cast(T, ResultList(map(with_json, result, body, strict=False)))
    if not _is_result(result):
        return result
    shape: Any = type(result)
    attributes = {name: _nested(getattr(result, name), body.get(name)) for name in _field_names(shape)}
    return cast(T, join(shape, attributes, body))


def join[T](shape: type[T], attributes: Mapping[str, Any], body: Mapping[str, Any]) -> T:
    """Creates a result of the type `shape` with these attributes. It is also a dictionary with the items of `body`."""
    result: Any = dict.__new__(_dict_type(cast(Hashable, shape)))
    dict.update(result, body)
    for name, value in attributes.items():
        if name in _DICT_METHODS:
            value = _FieldAndMethod(value)
            value.method = partial(getattr(dict, name), result)
        object.__setattr__(result, name, value)
    return cast(T, result)


def _nested(value: Any, body: Any) -> Any:
    """The value of an attribute, with every result in it also usable as JSON.

    `body` is the JSON of the value; None if the node left the field out.
    """
    if not value or body is None:
        return value
    if isinstance(value, tuple):
        return tuple(map(with_json, value, body, strict=False)) if _is_result(value[0]) else value
    if isinstance(value, dict):
        return {key: with_json(item, body[key]) if _is_result(item) else item for key, item in value.items()}
    return with_json(value, body)


def _is_result(value: object) -> bool:
    """Whether the value is a dataclass of `results`.

    Reasons and problems do not count: they have slots, so no subclass of them can also be a dict.
    """
    return hasattr(value, "__dataclass_fields__") and not hasattr(value, "__slots__")


@cache
def _field_names(shape: Any) -> tuple[str, ...]:
    return tuple(field.name for field in fields(shape))


@cache
def _dict_type(shape: Any) -> Any:
    """A subclass of both `shape` and dict, with the name of `shape`."""
    members = {"_shape": shape, "__repr__": shape.__repr__, "__hash__": shape.__hash__}
    return type(shape.__name__, (_ResultDict, shape), members)


class _ResultDict(dict[str, Any]):
    """The base of results that are dictionaries too. `_shape` is their type in `results`."""

    _shape: Any

    def __new__(cls, **values: Any) -> Any:
        """Returns a plain dataclass. Only `dataclasses.replace` calls this, and a changed result has no JSON."""
        return cls._shape(**values)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, self._shape):
            return dict.__eq__(self, other)
        compared = (field.name for field in fields(self._shape) if field.compare)
        return all(getattr(self, name) == getattr(other, name) for name in compared)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __reduce_ex__(self, protocol: SupportsIndex) -> tuple[Any, ...]:
        attributes = {name: getattr(self, name) for name in _field_names(self._shape)}
        return join, (self._shape, attributes, dict.copy(self))


_DICT_METHODS = frozenset(dir(dict))


class _FieldAndMethod(tuple[Any, ...]):
    """A field that has the name of a method of dict, and acts as both.

    For example, `status.keys` are the DNSSEC keys of a zone, and `status.keys()` are the keys of the JSON.
    """

    method: Callable[[], Any]

    def __call__(self) -> Any:
        return self.method()

    def __reduce_ex__(self, protocol: SupportsIndex) -> tuple[Any, ...]:
        return tuple, (tuple(self),)


class ResultList(list[Any]):
    """A list of results that also acts as a tuple: it can be hashed, and compared with or added to a tuple."""

    def __eq__(self, other: object) -> bool:
        return super().__eq__(list(other) if isinstance(other, tuple) else other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(tuple(self))

    def __add__(self, other: Any) -> ResultList:
        return ResultList([*self, *other])

    def __radd__(self, other: Any) -> ResultList:
        return ResultList([*other, *self])

    def __getitem__(self, index: Any) -> Any:
        selected = super().__getitem__(index)
        return ResultList(selected) if isinstance(index, slice) else selected


@cache
def register_with_yaml() -> None:
    """Lets PyYAML write results. By default it refuses subclasses of dict and list."""
    for representer in (SafeRepresenter, Representer):
        representer.add_multi_representer(_ResultDict, lambda dumper, result: dumper.represent_dict(dict.copy(result)))
        representer.add_representer(ResultList, SafeRepresenter.represent_list)
