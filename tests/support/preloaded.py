"""Builds the models of all kinds and their schema once, for processes forked later: each would build them again."""

from trunkline.replication.schema import own_schema

own_schema()
