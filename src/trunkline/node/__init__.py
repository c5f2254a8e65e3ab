"""A running node: its loops and their state. Start reading at `node.py`."""
