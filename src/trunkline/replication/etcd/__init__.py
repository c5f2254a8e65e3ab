"""Nodes that share their documents through etcd. Start with `source.py`."""
