"""The share of the three large carriers' IPv4 addresses whose province the built-in line table knows."""

from trunkline.lines.catalogue import LARGE_CARRIERS
from trunkline.lines.embedded import with_provinces
from trunkline.lines.province_shares import carrier_shares


def main() -> None:
    """Prints the share of each carrier."""
    sizes = with_provinces().matched
    shares = carrier_shares(sizes)
    for carrier in LARGE_CARRIERS:
        print(f"{carrier}: {shares[carrier]:.1%} of {sizes[carrier]:,} IPv4 addresses are on the line of a province")


if __name__ == "__main__":
    main()
