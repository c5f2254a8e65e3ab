"""Limits how often a channel gets a message.

The chat robots of DingTalk and WeCom accept 20 messages a minute, and DingTalk blocks a robot for ten minutes if it
gets more. So a channel gets at most 60 / INTERVAL + CRITICAL_BURST = 18 messages a minute, which leaves room for test
messages.
"""

INTERVAL = 5.0
"""Seconds between two messages once the burst is used up."""

BURST = 4
"""Messages that a quiet channel gets without a pause."""

CRITICAL_BURST = 6
"""Critical messages that a quiet channel gets without a pause. This is more than BURST, so that a critical
alert need not wait after a burst of warnings."""


class Pace:
    """A token bucket for each channel. Times are seconds of a monotonic clock."""

    def __init__(self) -> None:
        self._full_at: dict[str, float] = {}
        """The time at which each channel's bucket is full again. A bucket gains one token per INTERVAL."""

    def pause(self, channel: str, now: float, *, is_critical: bool) -> float:
        """Seconds until the channel may get its next message; 0 if it need not wait."""
        burst = CRITICAL_BURST if is_critical else BURST
        seconds_until_full = self._full_at.get(channel, now) - now
        # A bucket of `burst` tokens has one token left if it lacks no more than `burst - 1` tokens.
        return max(0.0, seconds_until_full - (burst - 1) * INTERVAL)

    def count_message(self, channel: str, now: float) -> None:
        """Takes a token from the channel's bucket. Also forgets the channels whose buckets are full again."""
        self._full_at = {name: full_at for name, full_at in self._full_at.items() if full_at > now}
        self._full_at[channel] = self._full_at.get(channel, now) + INTERVAL
