"""Who had no service because of a failure, and for how long. `tracker.py` follows the states of the engine."""
