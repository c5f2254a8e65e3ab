"""Selects the addresses that an access domain answers with, for each class of clients."""
