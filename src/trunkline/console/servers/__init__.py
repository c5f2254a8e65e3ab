"""Servers: their list, their buttons, and the dialogs that change them."""
