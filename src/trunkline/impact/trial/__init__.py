"""The trial of a change: what to ask servers, and what their responses mean. `control/documents/trial.py` asks."""
