"""Challenges for certificates (RFC 8555 section 8.4), and the names that exist only because of them.

By RFC 4592, a record at _acme-challenge.shop.example.com would take shop.example.com away from *.example.com. Nobody
confirms a dynamic update, and each renewal would do that. So wildcards ignore the names above dynamic challenges.
"""

from collections.abc import Iterator

import dns.name

from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.records import Contents

CHALLENGE_LABEL = "_acme-challenge"


def names_above_challenges(static: Contents, dynamic: Contents) -> frozenset[str]:
    """The names that would not exist without the dynamic records at and below the label of challenges."""
    above: set[dns.name.Name] = set()
    needed: set[dns.name.Name] = set()
    challenges = [name for name in dynamic.sets if CHALLENGE_LABEL.encode() in name.labels]
    for name in challenges:
        ancestors = _up_to(dynamic.origin, name)
        above.update(ancestor for ancestor in ancestors if CHALLENGE_LABEL.encode() not in ancestor.labels)
    for name in dynamic.sets.keys() - challenges if above else ():
        needed.update(_up_to(dynamic.origin, name))
    return frozenset(to_text(name) for name in above - needed if name not in static.existing)


def _up_to(origin: dns.name.Name, name: dns.name.Name) -> Iterator[dns.name.Name]:
    """The name, and its ancestors below the origin."""
    while name != origin:
        yield name
        name = name.parent()
