"""What the HTTP API returns: frozen dataclasses without logic, known to the server and its clients.

They have no slots, because the client derives classes from them that are dictionaries too.
"""
