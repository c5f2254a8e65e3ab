"""The one path of all changes: derive, validate, guard and write. Start reading at `submit.py`."""
