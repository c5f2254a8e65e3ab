"""Alibaba Cloud GTM 3.0: access domains, pools, addresses and monitor templates, which trunkline has too."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import canonical
from trunkline.providers.answers import Body
from trunkline.providers.conversion import Conversion
from trunkline.providers.export import ExportFile, Json, require_all
from trunkline.providers.naming import usable_name


class _List(NamedTuple):
    """A list in responses, such as `{"Addresses": {"Address": [...]}}`."""

    inner_key: str
    id_field: str


LISTS = {
    "InstanceConfigs": _List("InstanceConfig", "ConfigId"),
    "AddressPools": _List("AddressPool", "AddressPoolId"),
    "Addresses": _List("Address", "AddressId"),
    "Templates": _List("Template", "TemplateId"),
}

MONITOR_NUMBERS = {"Interval": "interval", "EvaluationCount": "evaluation_count", "FailureRate": "failure_rate"}
PING_FIELDS = {"packetNum": "packets", "packetLossRate": "loss_rate"}
HTTP_FIELDS = {"host": "host", "path": "path", "code": "status_threshold", "followRedirect": "follow_redirects"}
EXTENDED_FIELDS = {"ping": PING_FIELDS, "tcp": {}, "https": {**HTTP_FIELDS, "sni": "sni"}}
"""By protocol, the fields in a template's `ExtendInfo` with their names in trunkline. The default is HTTP_FIELDS."""


class Responses:
    """The objects of all responses by their ids. A later response may have fields that an earlier one lacks."""

    def __init__(self) -> None:
        self._objects: dict[str, dict[str, dict[str, Any]]] = {list_name: {} for list_name in LISTS}
        self._totals: dict[str, int] = {}

    def take(self, response: Json) -> bool:
        """Keeps the objects of a response, which is one object or a list; False if it has none."""
        for list_name in ("InstanceConfigs", "Templates", "AddressPools", "Addresses"):
            if LISTS[list_name].id_field in response:
                self._keep(list_name, response)
                return True
        for list_name in LISTS:
            if list_name in response:
                for entry in _entries(response, list_name):
                    self._keep(list_name, entry)
                self._totals[list_name] = int(response.get("TotalItems", 0))
                return True
        return False

    def add_to(self, conversion: Conversion, file: ExportFile) -> None:
        """Adds all objects to the conversion. Refuses lists with missing pages."""
        for list_name, total in self._totals.items():
            require_all(file, list_name, len(self._objects[list_name]), total, "export all pages, and give all files")
        names = {list_name: _Names(objects.values()) for list_name, objects in self._objects.items()}
        for template in self._objects["Templates"].values():
            _add(conversion, "monitors", _monitor(template, names["Templates"]))
        for address in self._objects["Addresses"].values():
            _add(conversion, "addresses", _address(address, names, conversion))
        for pool in self._objects["AddressPools"].values():
            _add(conversion, "pools", _pool(pool, names))
        for instance in self._objects["InstanceConfigs"].values():
            domain = _access_domain(instance, names["AddressPools"])
            conversion.zones.add(normalize_name(str(instance["ScheduleZoneName"])))
            conversion.add_object("access_domains", domain)

    def _keep(self, list_name: str, entry: Json) -> None:
        """Keeps an object, and the objects inside it."""
        entry_id = str(entry[LISTS[list_name].id_field])
        fields = self._objects[list_name].setdefault(entry_id, {})
        fields |= {name: value for name, value in entry.items() if value not in (None, "", {}, [])}
        for inner_list in ("AddressPools", "Addresses"):
            for inner_entry in _entries(entry, inner_list):
                self._keep(inner_list, inner_entry)


class _Names:
    """A unique name for each object, by its id. In the export, several objects may have the same name."""

    def __init__(self, entries: Iterable[Json]) -> None:
        self._by_id: dict[str, str] = {}
        for entry in entries:
            id = next(str(entry[id_field]) for _, id_field in LISTS.values() if id_field in entry)
            name = usable_name(str(entry.get("AddressPoolName") or entry.get("Name") or entry.get("Address") or id))
            self._by_id[id] = f"{name} ({id})" if name in self._by_id.values() else name

    def __getitem__(self, id: object) -> str:
        return self._by_id.get(str(id), str(id))

    def __contains__(self, id: object) -> bool:
        return str(id) in self._by_id


def _entries(response: Json, list_name: str) -> Sequence[Any]:
    wrapper = response.get(list_name)
    return wrapper.get(LISTS[list_name].inner_key, []) if isinstance(wrapper, Mapping) else ()


def _add(conversion: Conversion, section: str, body: Body) -> None:
    conversion.add_object(section, body)


def _filled_fields(entry: Json, **field_names: str) -> Body:
    """The fields of an entry that have a value. `field_names` maps names in trunkline to names in the export."""
    return {ours: entry[theirs] for ours, theirs in field_names.items() if entry.get(theirs)}


def _monitor(template: Json, names: _Names) -> Body:
    protocol = template["Protocol"]
    body: Body = {"name": names[template["TemplateId"]], "protocol": protocol}
    for theirs, ours in MONITOR_NUMBERS.items():
        if template.get(theirs) is not None:
            body[ours] = int(template[theirs])
    body["evaluation_count"] = max(body.get("evaluation_count", 2), 1)
    if template.get("Timeout"):
        body["timeout"] = int(template["Timeout"]) / 1000
    extended = json.loads(template.get("ExtendInfo") or "{}")
    for theirs, ours in EXTENDED_FIELDS.get(protocol, HTTP_FIELDS).items():
        if extended.get(theirs) not in (None, ""):
            body[ours] = extended[theirs]
    return body


def _address(address: Json, names: Mapping[str, _Names], conversion: Conversion) -> Body:
    body: Body = {"name": names["Addresses"][address["AddressId"]], "endpoint": address["Address"]}
    if _is_disabled(address):
        body["enabled"] = False
    if address.get("AvailableMode") == "manual":
        body |= {"mode": "manual", "manual_status": address.get("ManualAvailableStatus") or "available"}
    body |= _filled_fields(address, judgement="HealthJudgement", remark="Remark")
    templates = names["Templates"]
    tasks = (address.get("HealthTasks") or {}).get("HealthTask", [])
    if missing := [task for task in tasks if task["TemplateId"] not in templates]:
        template = missing[0].get("TemplateName") or missing[0]["TemplateId"]
        remedy = "export it with ListCloudGtmMonitorTemplates"
        conversion.note(body["name"], f"its health check {template} is not in the export: {remedy}")
    if known_tasks := [task for task in tasks if task not in missing]:
        body["monitors"] = [
            {"monitor": templates[task["TemplateId"]], **_filled_fields(task, port="Port")} for task in known_tasks
        ]
    return body


def _pool(pool: Json, names: Mapping[str, _Names]) -> Body:
    body: Body = {"name": names["AddressPools"][pool["AddressPoolId"]], "type": pool["AddressPoolType"]}
    if _is_disabled(pool):
        body["enabled"] = False
    body |= _filled_fields(pool, judgement="HealthJudgement", remark="Remark")
    body |= _policy(pool, "AddressLbStrategy")
    members = sorted(_entries(pool, "Addresses"), key=_serial)
    body["addresses"] = [_reference("address", names["Addresses"][member["AddressId"]], member) for member in members]
    return body


def _access_domain(instance: Json, pool_names: _Names) -> Body:
    name = instance.get("ScheduleDomainName") or f"{instance['ScheduleHostname']}.{instance['ScheduleZoneName']}"
    body: Body = {"name": normalize_name(name.removeprefix("@.")), "type": instance.get("ScheduleRrType", "A")}
    if instance.get("Ttl"):
        body["ttl"] = int(instance["Ttl"])
    body["enabled"] = not _is_disabled(instance)
    body |= _filled_fields(instance, remark="Remark")
    body |= _policy(instance, "AddressPoolLbStrategy")
    members = sorted(_entries(instance, "AddressPools"), key=_serial)
    body["pools"] = [_reference("pool", pool_names[member["AddressPoolId"]], member) for member in members]
    return body


def _is_disabled(entry: Json) -> bool:
    return entry.get("EnableStatus") == "disable"


def _policy(entry: Json, policy_field: str) -> Body:
    body = {"policy": entry.get(policy_field) or "round_robin"}
    mode = str(entry.get("SequenceLbStrategyMode", "")).lower().replace("_", "")
    if mode == "nonpreemptive":
        body["sequence_mode"] = "non_preemptive"
    return body


def _serial(member: Json) -> int:
    return int(member.get("SerialNumber") or 0)


def _reference(kind: str, name: str, member: Json) -> Body:
    body: Body = {kind: name, **_filled_fields(member, serial="SerialNumber")}
    weight = member.get("WeightValue") or 1
    if weight != 1:
        body["weight"] = weight
    if lines := (member.get("RequestSource") or {}).get("RequestSource"):
        body["lines"] = [canonical(line) for line in lines]
    return body
