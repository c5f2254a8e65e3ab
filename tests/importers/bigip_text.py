"""Short configurations of BIG-IP DNS, in the form of `tmsh list gtm one-line`."""

from tests.importers.imported import imported

WWW = "www.example.com"
EAST = "192.0.2.1"
WEST = "192.0.2.2"


def server(name, destination, settings="", of_virtual_server=""):
    """A server with the virtual server `web`, in a data centre of its own name."""
    virtual_servers = f"virtual-servers {{ web {{ destination {destination} {of_virtual_server} }} }}"
    return f"gtm server {name} {{ datacenter {name} {settings} {virtual_servers} }}\n"


def pool(name, servers, settings=""):
    members = " ".join(f"{name}:web {{ member-order {order} }}" for order, name in enumerate(servers.split()))
    return f"gtm pool a {name} {{ members {{ {members} }} {settings} }}\n"


def wide_ip(pools, settings="", name=WWW):
    references = " ".join(f"{name} {{ order {order} }}" for order, name in enumerate(pools.split()))
    return f"gtm wideip a {name} {{ pools {{ {references} }} {settings} }}\n"


SERVERS = server("east", f"{EAST}:8080") + server("west", f"{WEST}:8080")
IN_ORDER = "load-balancing-mode global-availability"


def import_f5(*objects):
    """An object on one line replaces an earlier one with the same name."""
    lines = {}
    for number, line in enumerate("".join(objects).splitlines(keepends=True)):
        is_object = line.startswith("gtm ") and line.rstrip().endswith("}")
        lines[line.partition(" {")[0] if is_object else number] = line
    return imported("f5", {"bigip_gtm.conf": "".join(lines.values())}, ["example.com"])
