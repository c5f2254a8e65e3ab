"""Says what is wrong now, for the status and for alerts."""
