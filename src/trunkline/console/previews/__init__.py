"""Previews of changes, and the dialogs in which users confirm them."""
