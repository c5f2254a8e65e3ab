"""trunkline: a Global Traffic Manager. ARCHITECTURE.md describes the packages; start with `node/node.py`."""

__version__ = "0.2.0.dev0"  # a build has date and commit here: see packaging/versions.py
