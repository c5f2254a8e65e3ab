"""The command line: a client of the HTTP API and nothing more. `command_table.py` lists the commands."""
