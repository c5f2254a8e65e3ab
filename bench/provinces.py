"""The share of the three large carriers' IPv4 addresses whose province the built-in line table knows."""

from __future__ import annotations

from collections.abc import Collection

from documents import CARRIERS
from figures import record

from trunkline.lines.catalogue import catalogue
from trunkline.lines.embedded import with_provinces


def main() -> None:
    """Prints the share."""
    table = with_provinces()
    all_addresses = sum(table.matched[carrier] for carrier in CARRIERS)
    regional_lines = _children(CARRIERS)
    province_lines = _children(regional_lines)
    share = sum(table.matched.get(line, 0) for line in province_lines) / all_addresses
    record("IPv4", share=share)
    print(f"{share:.1%} of {all_addresses:,} IPv4 addresses are on one of {len(province_lines)} province lines")


def _children(parents: Collection[str]) -> list[str]:
    return [code for code, line in catalogue().items() if line.parent in parents]


if __name__ == "__main__":
    main()
