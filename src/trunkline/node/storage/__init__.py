"""The documents of a node: its store, the changes that the store lacks, and their files in the state folder."""
