"""The zone, names and clients that the configurations of several benchmarks have."""

CARRIERS = ("mobile", "telecom", "unicom")
CLIENTS = {"mobile": "221.130.33.52", "telecom": "202.96.128.86", "unicom": "123.123.123.123", "default": "8.8.8.8"}
"""A resolver in each carrier's network, and one in none of them."""


def name_of(number: int) -> str:
    """The access domain of that number."""
    return f"n{number:05}.bench.example"


ZONE = """\
zones:
  - name: bench.example
    records:
      - {name: "@", type: NS, data: ns1.bench.example.}
      - {name: ns1, type: A, data: 127.0.0.1}
"""
