"""The token in the state folder, which always opens the node that runs with that folder."""

from dataclasses import dataclass


@dataclass
class FolderToken:
    """The store may lack this token, for example at a restored replica that cannot reach its primary."""

    hash: str = ""
    """Empty until the file has been read."""
