"""Publishes answers to the engine, and saves them for the next process. Start reading at `publish_loop.py`."""
