"""Reads the settings of an export, and remembers which of them were read.

A reader that ignored unknown settings could silently lose failover. So readers get values only from `Settings`, and
everything that they did not ask for is listed afterwards, including settings that are new at the provider.
"""

import re
import reprlib
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, overload

from trunkline.documents.reading.secrecy import CREDENTIAL_WORDS, HIDDEN
from trunkline.documents.reading.secret_values import is_secret, without_credentials

ANY_VALUE: Final = None

NoEffect = Mapping[str, Collection[object] | None]
"""The settings that do not change answers. Each maps to the values that have no effect, or to ANY_VALUE."""

_REQUIRED = sentinel("_REQUIRED")
_WHOLE_NUMBER = re.compile(r"\s*-?[0-9]{1,18}\s*")
_FLAGS = {"true": True, "false": False}

_EXCERPT = reprlib.Repr()
_EXCERPT.maxstring = 60
_EXCERPT.maxlevel = 2


class Unusable(ValueError):
    """A part of the export cannot be converted. The message says why, and `remedy` what to do about it."""

    def __init__(self, cause: str, remedy: str = "") -> None:
        super().__init__(cause)
        self.remedy = remedy


@dataclass(eq=False, slots=True)
class ExportObject:
    """One object of an export, such as a record or a pool. `users` are the DNS names whose answers depend on it.

    It `is_interrupted` if an error stopped its reader. An unread setting then need not be an unknown setting.
    """

    label: str
    users: dict[str, None] = field(default_factory=dict)
    is_interrupted: bool = False


@dataclass(slots=True)
class Ledger:
    """All objects of an export, and those that were `touched` since the reading of the current name began."""

    settings: dict[ExportObject, Settings] = field(default_factory=dict)
    touched: set[ExportObject] = field(default_factory=set)

    def add(self, data: Mapping[Any, Any], label: str) -> Settings:
        """The settings of a new object."""
        owner = ExportObject(label)
        self.settings[owner] = Settings(data, owner, self)
        return self.settings[owner]


class Settings:
    """The settings of an object, or of a part of one. A setting whose value is null counts as missing.

    The methods that return a value raise Unusable if it has the wrong type, or is missing and has no default.
    """

    __slots__ = ("_data", "_ledger", "_objects", "_owner", "_parts", "_path", "_read")

    def __init__(self, data: Mapping[Any, Any], owner: ExportObject, ledger: Ledger, path: str = "") -> None:
        self._data = {str(key): value for key, value in data.items()}
        self._owner = owner
        self._ledger = ledger
        self._path = path
        self._read: set[str] = set()
        self._parts: dict[tuple[str, int], Settings] = {}
        self._objects: dict[str, list[Settings]] = {}

    @property
    def label(self) -> str:
        """What messages call the object. It can be set when a better label is known."""
        return self._owner.label

    @label.setter
    def label(self, label: str) -> None:
        self._owner.label = label

    def __contains__(self, key: str) -> bool:
        return self._data.get(key) is not None

    def __len__(self) -> int:
        return len(self._data)

    def keys(self) -> list[str]:
        """The names of all settings. They do not count as read."""
        return list(self._data)

    def peek(self, key: str) -> Any:
        """A value as it is, or None. It does not count as read."""
        return self._data.get(key)

    def use(self) -> None:
        """Records that the current name depends on this object. Reading a setting does that too."""
        self._ledger.touched.add(self._owner)

    def skip(self, *keys: str) -> None:
        """Counts settings as read. Use it if they have no effect in this object, or if another message covers them."""
        self.use()
        self._read.update(keys)

    def skip_all(self) -> None:
        """Counts all settings as read, including those of parts."""
        self.skip(*self._data)
        for part in self._parts.values():
            part.skip_all()

    def value(self, key: str, default: Any = _REQUIRED) -> Any:
        """A value of any type. All of it counts as read, so use `child` for a mapping."""
        self.skip(key)
        value = self._data.get(key)
        if value is not None:
            return value
        if default is _REQUIRED:
            raise Unusable(f"{self.label} has no {self._path}{key}")
        return default

    @overload
    def text(self, key: str) -> str: ...
    @overload
    def text[T](self, key: str, default: T) -> str | T: ...
    def text(self, key: str, default: Any = _REQUIRED) -> Any:
        """A text. A whole number is converted to text."""
        value = self.value(key, default)
        return self._as_text(key, value) if key in self else default

    @overload
    def number(self, key: str) -> int: ...
    @overload
    def number[T](self, key: str, default: T) -> int | T: ...
    def number(self, key: str, default: Any = _REQUIRED) -> Any:
        """A whole number, which may be written as text."""
        value = self.value(key, default)
        if key not in self or (value == "" and default is not _REQUIRED):
            return default
        if isinstance(value, float) and value.is_integer():
            value = int(value)
        if isinstance(value, int | str) and _WHOLE_NUMBER.fullmatch(str(value)):
            return int(value)
        raise self._wrong_type(key, "a whole number")

    @overload
    def flag(self, key: str) -> bool: ...
    @overload
    def flag[T](self, key: str, default: T) -> bool | T: ...
    def flag(self, key: str, default: Any = _REQUIRED) -> Any:
        """True or false, which may be written as text."""
        value = self.value(key, default)
        if key not in self or isinstance(value, bool):
            return value
        if isinstance(value, str) and value.lower() in _FLAGS:
            return _FLAGS[value.lower()]
        raise self._wrong_type(key, "true or false")

    @overload
    def choice(self, key: str, options: Collection[str]) -> str: ...
    @overload
    def choice[T](self, key: str, options: Collection[str], default: T) -> str | T: ...
    def choice(self, key: str, options: Collection[str], default: Any = _REQUIRED) -> Any:
        """One of the options."""
        value = self.text(key, default)
        if key in self and value not in options:
            raise self._wrong_type(key, f"one of {', '.join(options)}")
        return value

    def texts(self, key: str) -> tuple[str, ...]:
        """A list of texts. A single text counts as a list, and a missing list is empty."""
        return tuple(self._as_text(key, element) for element in self._list(key))

    def child(self, key: str) -> Settings:
        """A part of this object; it is empty if it is missing."""
        return self._part(key, 0, self.value(key, {}))

    def children(self, key: str) -> list[Settings]:
        """A list of parts of this object. A single part counts as a list, and a missing list is empty."""
        return [self._part(key, index, element) for index, element in enumerate(self._list(key))]

    def named_children(self, key: str) -> dict[str, Settings]:
        """Parts of this object by their names."""
        by_name = self.child(key)
        return {name: by_name.child(name) for name in by_name._data}

    def objects(self, key: str) -> list[Settings]:
        """A list of separate objects, such as the records in a response. An element that is no mapping is listed."""
        if key not in self._objects:
            self._objects[key] = []
            for number, element in enumerate(self._list(key), start=1):
                label = f"{self.label}, {key} {number}"
                if isinstance(element, Mapping):
                    self._objects[key].append(self._ledger.add(element, label))
                else:
                    self._ledger.add({"value": element}, label)
        return self._objects[key]

    def unread(self, no_effect: NoEffect) -> Iterator[str]:
        """The settings that were not read and may have an effect, each as its path and an excerpt of its value."""
        for key, value in self._data.items():
            if key in self._read:
                continue
            harmless_values = no_effect.get(key, ())
            is_harmless = harmless_values is ANY_VALUE or value in tuple(harmless_values)
            if not is_harmless:
                yield f"{self._path}{key} {_excerpt(key, value)}"
        for part in self._parts.values():
            yield from part.unread(no_effect)

    def _list(self, key: str) -> list[Any]:
        value = self.value(key, [])
        return list(value) if isinstance(value, list | tuple) else [value]

    def _part(self, key: str, index: int, data: object) -> Settings:
        if not isinstance(data, Mapping):
            raise self._wrong_type(key, "a group of settings")
        if (key, index) not in self._parts:
            self._parts[key, index] = Settings(data, self._owner, self._ledger, f"{self._path}{key}.")
        return self._parts[key, index]

    def _as_text(self, key: str, value: object) -> str:
        if isinstance(value, bool) or not isinstance(value, str | int):
            raise self._wrong_type(key, "text")
        return str(value)

    def _wrong_type(self, key: str, expected: str) -> Unusable:
        excerpt = _excerpt(key, self._data[key])
        return Unusable(f"{self._path}{key} of {self.label} is {excerpt}, but must be {expected}")


def _excerpt(key: str, value: object) -> str:
    """The beginning of a value, unless it may be a secret: messages end up in tickets and logs."""
    if isinstance(value, str):
        # Check the whole text: an excerpt may lack the word that marks the rest as a secret.
        return HIDDEN if _seems_secret(key, value) else _EXCERPT.repr(without_credentials(value))
    excerpt = _EXCERPT.repr(value)
    return HIDDEN if _seems_secret(key, excerpt) or "://" in excerpt else excerpt


def _seems_secret(key: str, text: str) -> bool:
    return is_secret([key]) or CREDENTIAL_WORDS.search(f"{key} {text}") is not None
