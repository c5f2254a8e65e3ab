"""The trial of a change: what to ask servers, and what their responses mean. `control/writes/trial.py` asks."""
