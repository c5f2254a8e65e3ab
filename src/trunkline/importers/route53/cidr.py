"""The locations of CIDR collections, for IP-based routing."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_network

from trunkline.documents.values.ip_text import IPNetwork
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import refused
from trunkline.importers.places import with_supernets
from trunkline.importers.route53.pages import EXPORT_BLOCKS, Page
from trunkline.importers.settings import Unusable

WITH_COLLECTION_ID = "--query \"{CollectionId: 'ID', CidrBlocks: CidrBlocks}\""


@dataclass(frozen=True, slots=True)
class Location:
    """A named set of networks.

    `inner` has the names of the other locations in the same collection that have a network within these `networks`.
    """

    name: str
    networks: frozenset[IPNetwork]
    inner: frozenset[str]


@dataclass(slots=True)
class _Collection:
    """A CIDR collection. `id` is empty unless the operator has added it, because list-cidr-blocks omits it."""

    id: str
    networks: dict[str, set[IPNetwork]] = field(default_factory=lambda: defaultdict(set))

    def locations(self) -> dict[str, Location]:
        owners = {network: name for name, networks in self.networks.items() for network in networks}
        inner: dict[str, set[str]] = defaultdict(set)
        for network, name in owners.items():
            for wider in with_supernets(network):
                if owners.get(wider, name) != name:
                    inner[owners[wider]].add(name)
        return {
            name: Location(name, frozenset(blocks), frozenset(inner[name])) for name, blocks in self.networks.items()
        }


class Collections:
    """The CIDR collections of an export. A collection without an id is recognized by its locations' names."""

    def __init__(self, pages: Sequence[Page], record_pages: Sequence[Page], conversion: Conversion) -> None:
        self._locations = [(collection.id, collection.locations()) for collection in _collections(pages, conversion)]
        self._ids_by_location: dict[str, set[str]] = defaultdict(set)
        exported_ids = {collection_id for collection_id, _ in self._locations}
        routings = [entry.peek("CidrRoutingConfig") for page in record_pages for entry in page.entries]
        for routing in routings:
            if not isinstance(routing, Mapping):
                continue
            collection_id = str(routing.get("CollectionId"))
            location_name = str(routing.get("LocationName"))
            if collection_id not in exported_ids:
                self._ids_by_location[location_name].add(collection_id)

    def location(self, collection_id: str, name: str) -> Location:
        """Finds a location. Raises Unusable if the export does not have it, or does not say which one is meant."""
        by_id = [locations for exported_id, locations in self._locations if exported_id == collection_id]
        without_id = [locations for exported_id, locations in self._locations if not exported_id]
        candidates = {locations[name] for locations in by_id or without_id if name in locations}
        if not candidates:
            raise Unusable("its networks are not in the export", f"add the output of `{EXPORT_BLOCKS}`")
        if len(candidates) > 1 or (not by_id and len(self._ids_by_location[name]) > 1):
            raise Unusable("several collections have it", f"export each with {WITH_COLLECTION_ID}")
        return candidates.pop()


def networks_by_locations(locations: Iterable[Location]) -> dict[tuple[Location, ...], list[IPNetwork]]:
    """The networks of the locations, grouped by all locations that contain them, the narrowest first."""
    owners: dict[IPNetwork, list[Location]] = defaultdict(list)
    for location in locations:
        for network in location.networks:
            owners[network].append(location)
    grouped: dict[tuple[Location, ...], list[IPNetwork]] = defaultdict(list)
    for network in sorted(owners, key=str):
        containing = dict.fromkeys(location for wider in with_supernets(network) for location in owners.get(wider, ()))
        grouped[tuple(containing)].append(network)
    return grouped


def _collections(pages: Sequence[Page], conversion: Conversion) -> list[_Collection]:
    """The collections in these pages.

    A page does not name its collection. So if a collection has several pages, it must be the only one in the export.
    """
    is_paged = any(page.is_truncated for page in pages)
    last_pages = [page for page in pages if not page.is_truncated]
    if is_paged and len(last_pages) > 1:
        cause = "the pages of several CIDR collections cannot be separated"
        raise refused(last_pages[0].file, cause, f"get all pages of each at once: {EXPORT_BLOCKS}")
    if is_paged:
        difference = "networks may be missing, because the pages of CIDR blocks do not show whether one is missing"
        conversion.differs(pages[0].file.name, difference, f"get all pages at once: {EXPORT_BLOCKS}")
    collections = []
    lists = [pages] if is_paged else [[page] for page in pages]
    for pages_of_list in lists:
        ids = [page.response.text("CollectionId", "") for page in pages_of_list]
        collection = _Collection(max(ids))  # one page with an id is enough
        entries = [*page.entries for page in pages_of_list]
        for entry in entries:
            with conversion.reading_object(entry.label):
                network = ip_network(entry.text("CidrBlock"), strict=False)
                collection.networks[entry.text("LocationName")].add(network)
        collections.append(collection)
    return collections
