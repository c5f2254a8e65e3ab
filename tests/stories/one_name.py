"""A configuration with one name, and a query for that name."""

import dns.message

NAME = "www.example.com"
SERVER = "192.0.2.1"
DOCUMENTS = {
    "zones": [
        {
            "name": "example.com",
            "records": [
                {"name": "@", "type": "NS", "data": ["ns1"]},
                {"name": "www", "type": "A", "data": ["192.0.2.99"]},
            ],
        }
    ],
    "addresses": [{"name": "server", "endpoint": SERVER}],
    "pools": [{"name": "Pool", "addresses": ["server"]}],
    "access_domains": [{"name": NAME, "enabled": True, "pools": ["Pool"]}],
}


def query(number: int) -> bytes:
    message = dns.message.make_query(NAME, "A")
    message.id = number
    return message.to_wire()
