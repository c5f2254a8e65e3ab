"""The commands. `cli/command_table.py` lists them, and each is imported only when it is used."""
