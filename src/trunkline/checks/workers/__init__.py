"""Child processes that make the requests of checks when there are many. Start with `pool`."""
