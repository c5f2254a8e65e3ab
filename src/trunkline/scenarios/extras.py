"""Fields that the product gives to the objects that it writes, although they are not the defaults."""

from __future__ import annotations

from collections.abc import Mapping

OWN_REDIRECTS: Mapping[str, bool] = {"follow_redirects": True, "same_host_only": True}
"""Most sites redirect port 80 to HTTPS without asking the application. The response of another host, such as a sign-in
service, says nothing about the checked server."""

AVOID_UNSTEADY: Mapping[str, bool] = {"avoid_unsteady": True}

ADVISED_THRESHOLD = 400
"""That of the advised check, with `all_down: responding`. A proxy answers 404 when its application has gone."""
