"""Miller's cylindrical projection, in which the land is stored and the dots are placed."""

import math

WEST = -169
"""The longitude at which the map is cut: the Bering Strait."""

UNITS_PER_DEGREE = 10


def project(longitude: float, latitude: float) -> tuple[float, float]:
    """The position of a place. As in SVG, the second coordinate grows towards the south."""
    northing = 1.25 * math.asinh(math.tan(0.8 * math.radians(latitude)))
    return UNITS_PER_DEGREE * longitude, -UNITS_PER_DEGREE * math.degrees(northing)
