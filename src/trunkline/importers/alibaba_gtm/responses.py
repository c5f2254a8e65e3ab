"""Collects the objects of GTM 3.0 from all responses. Each response has only some fields of an object."""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, refused, require_all
from trunkline.importers.naming import usable_name
from trunkline.importers.settings import ANY_VALUE, Settings

NO_EFFECT = dict.fromkeys(
    (
        *("InstanceId", "InstanceName", "CommodityCode", "VersionCode", "ConfigLoggingSwitchStatus", "AttributeInfo"),
        *("AvailableStatus", "HealthStatus", "MonitorStatus", "TemplateName", "CloudGtmMonitorTemplateId"),
    ),
    ANY_VALUE,
)

ALERT_FIELDS = ("AlertConfig", "AlertGroup", "AlertMode")
ALERTS_NOTE = "its alert settings are not converted: add contact groups, see docs/alerts.md"


class Kind(NamedTuple):
    """A kind of object. Responses list them as in `{"Addresses": {"Address": [...]}}`."""

    noun: str
    list_key: str
    entry_key: str
    id_field: str
    name_field: str
    command: str


INSTANCE = Kind(
    "access domain",
    "InstanceConfigs",
    "InstanceConfig",
    "ConfigId",
    "ScheduleDomainName",
    "ListCloudGtmInstanceConfigs",
)
POOL = Kind("pool", "AddressPools", "AddressPool", "AddressPoolId", "AddressPoolName", "ListCloudGtmAddressPools")
ADDRESS = Kind("address", "Addresses", "Address", "AddressId", "Name", "ListCloudGtmAddresses")
TEMPLATE = Kind("template", "Templates", "Template", "TemplateId", "Name", "ListCloudGtmMonitorTemplates")
KINDS = (INSTANCE, POOL, ADDRESS, TEMPLATE)
MEMBER_KIND = {INSTANCE: POOL, POOL: ADDRESS}


@dataclass(eq=False, slots=True)
class GtmObject:
    """One object with its `copies` in all responses.

    `is_exported` is True if at least one copy stands by itself, and is not nested in another object.
    """

    kind: Kind
    id: str
    copies: list[Settings] = field(default_factory=list)
    is_exported: bool = False
    name: str = ""
    """Its name in trunkline."""

    def __contains__(self, key: str) -> bool:
        return any(key in copy for copy in self.copies)

    def text(self, key: str, default: str = "") -> str:
        """A text from the first copy that has it."""
        values = [copy.text(key, "") for copy in self.copies]
        return next(filter(None, values), default)

    def number(self, key: str) -> int | None:
        """A number from the first copy that has it."""
        values = [copy.number(key, None) for copy in self.copies]
        return next((value for value in values if value is not None), None)

    def choice(self, key: str, options: tuple[str, ...]) -> str:
        """The value of a setting that must be one of the `options`. The first option is the default."""
        for copy in self.copies:
            copy.choice(key, (*options, ""), "")
        return self.text(key, options[0])

    def longest[T](self, read: Callable[[Settings], list[T]]) -> list[T]:
        """The longest of the lists that `read` returns for the copies."""
        return max(map(read, self.copies), key=len)

    def skip(self, *keys: str) -> None:
        """Counts settings as read in all copies."""
        for copy in self.copies:
            copy.skip(*keys)


class Responses:
    """The objects of all responses, by kind and id."""

    def __init__(self, conversion: Conversion) -> None:
        self._conversion = conversion
        self.objects: dict[Kind, dict[str, GtmObject]] = {kind: {} for kind in KINDS}
        self._totals: list[tuple[ExportFile, Kind, int]] = []
        self._last_file: ExportFile | None = None

    @property
    def instances(self) -> list[GtmObject]:
        """The access domains."""
        return list(self.objects[INSTANCE].values())

    def take(self, file: ExportFile, response: Settings) -> bool:
        """Keeps the object, or the list of objects, in a response. Returns False if it is no response of GTM 3.0."""
        object_kind = next((kind for kind in KINDS if kind.id_field in response), None)
        list_kind = next((kind for kind in KINDS if kind.list_key in response), None)
        if object_kind:
            self._keep(object_kind, response, is_exported=True)
        elif list_kind:
            self._totals.append((file, list_kind, response.number("TotalItems", 0)))
            for entry in entries_of(response, list_kind):
                self._keep(list_kind, entry, is_exported=True)
        elif "AlertConfig" in response:
            response.skip(*ALERT_FIELDS)
            self._conversion.note(file.name, ALERTS_NOTE)
        else:
            return False
        self._last_file = file
        return True

    def finish(self) -> None:
        """Refuses lists with missing pages, and makes the names of the objects unique within each kind."""
        for file, kind, total in self._totals:
            remedy = f"export all pages of {kind.command}, each with the next --PageNumber, and give all files"
            require_all(file, kind.list_key, self._exported_count(kind), total, remedy)
        for objects in self.objects.values():
            counts = Counter(gtm_object.name for gtm_object in objects.values())
            for gtm_object in objects.values():
                if counts[gtm_object.name] > 1:
                    gtm_object.name = usable_name(f"{gtm_object.name[:60]} ({gtm_object.id})")

    def require_list(self, kind: Kind, loss: str) -> None:
        """Refuses an export that has no response about a kind of object. `loss` says what the export then lacks."""
        if self._last_file and not self._exported_count(kind):
            remedy = f"add the output of aliyun alidns {kind.command} --PageNumber 1 --PageSize 100"
            raise refused(self._last_file, f"the export lacks {loss}", remedy)

    def _exported_count(self, kind: Kind) -> int:
        return sum(gtm_object.is_exported for gtm_object in self.objects[kind].values())

    def _keep(self, kind: Kind, entry: Settings, *, is_exported: bool) -> None:
        """Keeps an object, and the objects within it."""
        with self._conversion.reading_object(entry.label):
            id = entry.text(kind.id_field)
            gtm_object = self.objects[kind].setdefault(id, GtmObject(kind, id))
            gtm_object.copies.append(entry)
            gtm_object.is_exported |= is_exported
            gtm_object.name = usable_name(gtm_object.text(kind.name_field, id))
            entry.label = f"the {kind.noun} {gtm_object.name}"
        if member_kind := MEMBER_KIND.get(kind):
            with self._conversion.reading_object(entry.label):
                for member in entries_of(entry, member_kind):
                    self._keep(member_kind, member, is_exported=False)


def entries_of(settings: Settings, kind: Kind) -> list[Settings]:
    """The objects of a kind in a response or in another object."""
    return settings.child(kind.list_key).objects(kind.entry_key)
