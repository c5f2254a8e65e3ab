"""Counts names, each of which may have an access domain for A and one for AAAA."""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence


def names_of(keys: Iterable[str]) -> set[str]:
    """The names of these access domains. Access domains for A and AAAA can have the same name."""
    return {key[: key.rindex("/")] for key in keys}


def is_ipv6(key: str) -> bool:
    """Whether an access domain is for AAAA."""
    return key.endswith("/AAAA")


def count_names(groups: Collection[tuple[Sequence[str], int]]) -> int:
    """The number of names in groups of access domains. Each group is given as its first keys and its number of names.

    Unless all keys are known, the IP version with fewer names is assumed to have none that the other lacks.
    """
    counted = [(keys, count) for keys, count in groups if count]
    if all(len(names_of(keys)) == count for keys, count in counted):
        return len(names_of(key for keys, _ in counted for key in keys))
    by_version = Counter[bool]()
    for keys, count in counted:
        by_version[all(map(is_ipv6, keys))] += count
    return max(by_version.values())
