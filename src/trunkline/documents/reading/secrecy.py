"""What counts as a secret, and what is shown in its place."""

from __future__ import annotations

import re

HIDDEN = "(hidden)"
"""What is shown instead of a secret."""

CREDENTIAL_WORDS = re.compile("auth|cookie|token|secret|pass|key|session|credential|signature", re.IGNORECASE)
"""Matches words that suggest credentials. It is searched for in header names and in requests."""
