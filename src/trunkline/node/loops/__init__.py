"""The loops that derive documents and problems from the configuration, health and time. Start with `loop.py`."""
