"""The objects of a BIG-IP configuration by kind and name."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from trunkline.importers.conversion import Conversion
from trunkline.importers.f5.syntax import RECORD_TYPES, Block, Stanza
from trunkline.importers.settings import Settings, Unusable

TITLES = {"wideip": "wide IP", "datacenter": "data centre", "topology": "topology record"}

EXPORT_ALL = "export all partitions, and import their files together"


@dataclass(eq=False, slots=True)
class Entry:
    """An object of the configuration.

    `type` is the word between kind and name, as in `pool a` or `monitor http`. In version 11, pools and wide IPs have
    no type.
    """

    name: str
    type: str
    settings: Settings
    is_used: bool = False

    @property
    def short_name(self) -> str:
        """The name without its folder."""
        return without_folder(self.name)


class Objects:
    """Finds the objects of all files by the names with which other objects refer to them."""

    def __init__(self, stanzas: Iterable[Stanza], conversion: Conversion) -> None:
        self.conversion = conversion
        self._entries: dict[str, dict[tuple[str, str], Entry]] = defaultdict(dict)
        self._virtual_servers: dict[Entry, dict[str, Entry]] = {}
        blocks = _blocks(stanzas)
        for (kind, type, name), block in blocks.items():
            settings = _inherited(type, block, blocks) if kind == "monitor" else block
            entry = Entry(name, type, conversion.settings(settings, f"{TITLES.get(kind, kind)} {name}"))
            # Only pools and wide IPs can have the same name in several types.
            key_type = type if kind in ("pool", "wideip") else ""
            self._entries[kind][key_type, name] = entry
            if kind == "server":
                self._add_virtual_servers(entry)

    def kinds(self) -> list[str]:
        """The kinds of which the export has objects."""
        return [kind for kind, entries in self._entries.items() if entries]

    def all(self, kind: str) -> list[Entry]:
        """The objects of one kind, in the order of the export."""
        return list(self._entries[kind].values())

    def find(self, kind: str, reference: str, type: str = "") -> Entry | None:
        """The object with this name, which then counts as used."""
        entry = self._look_up(kind, reference, type)
        if entry is not None:
            entry.is_used = True
            entry.settings.use()
        return entry

    def name_of(self, kind: str, reference: str) -> str:
        """The name under which the export has an object of any type. It does not count as used."""
        for type in ("", *RECORD_TYPES):
            if entry := self._look_up(kind, reference, type):
                return entry.name
        return plain_name(reference)

    def virtual_servers(self, server: Entry) -> list[Entry]:
        """All virtual servers of a server."""
        return list(self._virtual_servers[server].values())

    def find_member(self, member: str) -> tuple[Entry, Entry]:
        """The server and the virtual server of `server:virtual-server`. Both names may contain colons."""
        for server_name, name in _splits(member):
            server = self.find("server", server_name)
            if server is None:
                continue
            by_name = self._virtual_servers[server]
            spellings = (name, plain_name(name), f"/Common/{name}")
            if virtual_server := next((by_name[key] for key in spellings if key in by_name), None):
                virtual_server.is_used = True
                return server, virtual_server
        raise Unusable(f"the virtual server {plain_name(member)} is not in the export", EXPORT_ALL)

    def _look_up(self, kind: str, reference: str, type: str) -> Entry | None:
        """Finds an object. In a partition, tmsh omits the folder from an object's own name, but not from references."""
        entries = self._entries[kind]
        name = plain_name(reference)
        if entry := entries.get((type, name)):
            return entry
        partition, _, relative_name = name.partition("/")
        entry = entries.get((type, relative_name))
        return entry if entry and entry.settings.peek("partition") == partition else None

    def _add_virtual_servers(self, server: Entry) -> None:
        """Makes each virtual server an object of its own, so that its settings concern only the names that use it."""
        self._virtual_servers[server] = {}
        if not isinstance(server.settings.peek("virtual-servers"), dict):
            return
        blocks = server.settings.child("virtual-servers")
        for name in names_of_blocks(blocks):
            full_name = f"{server.name}:{plain_name(name)}"
            settings = self.conversion.settings(blocks.value(name), f"virtual server {full_name}")
            self._virtual_servers[server][name] = Entry(full_name, "", settings)


def plain_name(name: str) -> str:
    """The name as tmsh writes it in the folder /Common."""
    return name.removeprefix("/").removeprefix("Common/")


def without_folder(name: str) -> str:
    """`www` for /Shop/app/www."""
    return name.rpartition("/")[2]


def names_of_blocks(settings: Settings) -> list[str]:
    """The settings that are blocks. They do not count as read."""
    names = settings.keys()
    return [name for name in names if isinstance(settings.peek(name), dict)]


def is_enabled(settings: Settings) -> bool:
    """Whether the object lacks the flag `disabled`."""
    is_disabled = settings.flag("disabled", False)
    return settings.flag("enabled", True) and not is_disabled


def is_on(settings: Settings, key: str, *, default: bool = False) -> bool:
    """The value of a switch, which tmsh writes as enabled or disabled, or as yes or no."""
    value = settings.choice(key, ("enabled", "disabled", "yes", "no"), None)
    return default if value is None else value in ("enabled", "yes")


def optional_text(settings: Settings, key: str) -> str:
    """A text; empty if it is missing or `none`."""
    value = settings.text(key, "")
    return "" if value == "none" else value


def _blocks(stanzas: Iterable[Stanza]) -> dict[tuple[str, str, str], Block]:
    """The last definition of each object.

    If an earlier definition differs, it is stored as an extra setting. Nothing reads that setting, so it is listed for
    the names that use the object.
    """
    blocks: dict[tuple[str, str, str], Block] = {}
    for stanza in stanzas:
        identity = _identity(stanza.header)
        earlier = blocks.setdefault(identity, stanza.block)
        if earlier != stanza.block:
            blocks[identity] = stanza.block | {"an earlier definition": earlier}
    return blocks


def _identity(header: tuple[str, ...]) -> tuple[str, str, str]:
    """The kind, type and name of an object."""
    kind, *words = header[1:] or ("object",)
    if kind == "topology":
        return kind, "", " ".join(words)
    has_type = len(words) > 1 and (kind == "monitor" or words[0].lower() in RECORD_TYPES)
    type = words.pop(0).lower() if has_type else ""
    return kind, type, plain_name(" ".join(words))


def _inherited(type: str, block: Block, blocks: dict[tuple[str, str, str], Block]) -> Block:
    """The settings of a monitor, completed by those of its ancestors.

    `defaults-from` remains only if it names a monitor that is not in the export.
    """
    settings = dict(block)
    ancestors = set()
    while True:
        parent_name = plain_name(str(settings.get("defaults-from")))
        parent = ("monitor", type, parent_name)
        if parent not in blocks or parent in ancestors:
            break
        ancestors.add(parent)
        del settings["defaults-from"]
        settings = blocks[parent] | settings
    return settings


def _splits(member: str) -> Iterator[tuple[str, str]]:
    """All ways to split a text into two at a colon."""
    for index, character in enumerate(member):
        if character == ":":
            yield member[:index], member[index + 1 :]
