"""Requests that edit documents, and what they need to derive and show their changes."""
