"""What the HTTP API returns: frozen dataclasses without logic, which the server and its clients share.

They have no slots, because the client derives classes from them that are dictionaries too.
"""
