"""Converts the access domains of GTM 3.0, with the pools and addresses that they use. All keep their names."""

import json
from collections.abc import Sequence
from typing import NamedTuple

from trunkline.documents.reference import Judgement
from trunkline.documents.values.dns_name import normalize_hosted_name
from trunkline.importers.alibaba_gtm.monitors import Template, read_template
from trunkline.importers.alibaba_gtm.responses import (
    ADDRESS,
    ALERT_FIELDS,
    ALERTS_NOTE,
    MEMBER_KIND,
    POOL,
    TEMPLATE,
    GtmObject,
    Responses,
    entries_of,
)
from trunkline.importers.answers import MAX_TTL, MAX_WEIGHT, POOL_TYPE_OF, Body, Check
from trunkline.importers.by_line.line_names import built_in_line
from trunkline.importers.conversion import Conversion
from trunkline.importers.naming import generated_name
from trunkline.importers.settings import Settings, Unusable

POLICIES = ("round_robin", "sequence", "weight", "source_nearest")
SEQUENCE_MODES = ("preemptive", "non_preemptive", "nonPreemptive")
JUDGEMENTS = tuple(judgement.value for judgement in Judgement)


class _Member(NamedTuple):
    """A pool in an access domain, or an address in a pool.

    `is_active` is True for the member that a non-preemptive sequence currently returns.
    """

    target: GtmObject
    serial: int
    weight: int
    lines: tuple[str, ...]
    is_active: bool


def convert_gtm(responses: Responses, conversion: Conversion) -> None:
    """Adds all access domains. Add the records first, because an access domain replaces some records."""
    responses.finish()
    templates: dict[str, Template] = {}
    for id, template in responses.objects[TEMPLATE].items():
        with conversion.reading_object(f"the template {template.name}"):
            templates[id] = read_template(template, conversion)
    names: dict[GtmObject, str] = {}
    for instance in responses.instances:
        with conversion.reading_object(f"the access domain {instance.name}"):
            names[instance] = _read_name(instance, conversion)
    used: set[GtmObject] = set()
    first_names: dict[GtmObject, str] = {}
    objects: dict[tuple[str, str], Body] = {}
    for instance, name in names.items():
        builder = _Builder(name, responses, templates, conversion, used, first_names)
        with conversion.reading(name, "its access domain"):
            builder.add_access_domain(instance)
            objects |= builder.objects
    for (section, _), body in objects.items():
        conversion.add_object(section, body)
    _read_unused(responses, templates, conversion, used)


def _read_name(instance: GtmObject, conversion: Conversion) -> str:
    """Returns the name of an access domain, and adds its zone to the conversion."""
    zone = normalize_hosted_name(instance.text("ScheduleZoneName"))
    host = instance.text("ScheduleHostname", "@")
    name = instance.text("ScheduleDomainName", f"{host}.{zone}").removeprefix("@.")
    conversion.zones.add(zone)
    return normalize_hosted_name(name)


def _read_unused(
    responses: Responses, templates: dict[str, Template], conversion: Conversion, used: set[GtmObject]
) -> None:
    """Reads the objects that no access domain uses. Otherwise all their settings would be listed as unknown."""
    unused = [
        gtm_object
        for kind in (POOL, ADDRESS, TEMPLATE)
        for gtm_object in responses.objects[kind].values()
        if gtm_object not in used
    ]
    for gtm_object in unused:
        label = f"the {gtm_object.kind.noun} {gtm_object.name}"
        # The builder gets a throwaway Conversion, because differences in an unused object affect no client.
        builder = _Builder(label, responses, templates, Conversion(), set(), {})
        with conversion.reading_object(label):
            if gtm_object.kind is POOL:
                builder.add_pool(gtm_object, "")
            elif gtm_object.kind is ADDRESS:
                builder.add_address(gtm_object, is_flattened=False)
        conversion.note(label, "no access domain in the export uses it: left out")


class _Builder:
    """Makes the `objects` for one name, by section and key, and adds what it has read to `used`."""

    def __init__(
        self,
        name: str,
        responses: Responses,
        templates: dict[str, Template],
        conversion: Conversion,
        used: set[GtmObject],
        first_names: dict[GtmObject, str],
    ) -> None:
        self._name = name
        self._responses = responses
        self._templates = templates
        self._conversion = conversion
        self._used = used
        self._first_names = first_names
        """For each checked address, the first access domain that has it."""
        self.objects: dict[tuple[str, str], Body] = {}

    def add_access_domain(self, instance: GtmObject) -> None:
        """Adds an access domain. At the apex, pools of domain names are flattened, and CNAME becomes A and AAAA."""
        exported_type = instance.choice("ScheduleRrType", ("A", "AAAA", "CNAME"))
        is_apex = self._name in self._conversion.zones
        is_enabled = _is_enabled(instance)
        self._list_other_settings(instance)
        types = list(POOL_TYPE_OF) if is_apex and exported_type == "CNAME" else [exported_type]
        for type in types:
            body: Body = {"name": self._name, "type": type}
            if ttl := instance.number("Ttl"):
                body["ttl"] = min(ttl, MAX_TTL)
            body["enabled"] = is_enabled
            body |= _policy(instance, "AddressPoolLbStrategy") | _remark(instance)
            flattened_to = POOL_TYPE_OF[type] if is_apex else ""
            body["pools"] = [
                {"pool": self.add_pool(member.target, flattened_to), **self._share(member, body)}
                for member in self._members(instance, body)
            ]
            self.objects["access_domains", f"{self._name}/{type}"] = body
        if not self._claim_name(exported_type, is_enabled=is_enabled):
            self.objects.clear()

    def add_pool(self, pool: GtmObject, flattened_to: str) -> str:
        """Adds a pool, and returns its name. If `flattened_to` is IPv4 or IPv6, domain names are flattened."""
        self._used.add(pool)
        if not pool.is_exported and "Addresses" not in pool:
            self._responses.require_list(POOL, "the addresses of pools")
            raise Unusable(f"the addresses of its pool {pool.name} are not in the export", f"add {POOL.command}")
        type = pool.choice("AddressPoolType", ("IPv4", "IPv6", "domain"))
        is_flattened = bool(flattened_to) and type == "domain"
        body: Body = {"name": pool.name, "type": type}
        if is_flattened:
            body = {"name": f"{pool.name} (as {flattened_to})", "type": flattened_to}
        body |= _common_fields(pool) | _policy(pool, "AddressLbStrategy")
        body["addresses"] = [
            {"address": self.add_address(member.target, is_flattened=is_flattened), **self._share(member, body)}
            for member in self._members(pool, body)
        ]
        if is_flattened and body["policy"] == "round_robin":
            body["policy"] = "weight"  # an answer has one of the domain names, not the addresses of all
        return self._add("pools", body)

    def add_address(self, address: GtmObject, *, is_flattened: bool) -> str:
        """Adds an address, and returns its name."""
        self._used.add(address)
        address.skip("Type")  # it follows from the endpoint
        body: Body = {"name": address.name, "endpoint": address.text("Address").rstrip(".")}
        if is_flattened:
            body |= {"name": f"{address.name} (flattened)", "flatten": True}
        body |= _common_fields(address)
        manual_status = address.choice("ManualAvailableStatus", ("available", "unavailable"))
        if address.choice("AvailableMode", ("auto", "manual")) == "manual":
            body |= {"mode": "manual", "manual_status": manual_status}
        if monitors := self._monitors(address):
            body["monitors"] = monitors
        return self._add("addresses", body)

    def _monitors(self, address: GtmObject) -> list[Body]:
        is_unchecked = any(copy.peek("HealthStatus") == "ok_no_monitor" for copy in address.copies)
        are_checks_known = address.is_exported or "HealthTasks" in address or is_unchecked
        if not are_checks_known:
            self._responses.require_list(ADDRESS, "the health checks of addresses")
            difference = f"the health checks of the address {address.name} are not in the export: it is not checked"
            self._conversion.differs(self._name, difference, f"add all pages of {ADDRESS.command}")
        tasks = address.longest(_tasks)
        if not tasks and (check := self._conversion.default_check):
            monitor = self._with_host(check, address)
            name = generated_name(monitor["name"], monitor)
            return [{"monitor": self._add("monitors", monitor | {"name": name})}]
        references = []
        for template_id, port in tasks:
            if template := self._add_monitor(template_id, address):
                reference = {"monitor": template["name"]}
                if port and template["protocol"] != "ping":
                    reference["port"] = port
                references.append(reference)
        return references

    def _add_monitor(self, template_id: str, address: GtmObject) -> Body | None:
        if template_id not in self._templates:
            self._responses.require_list(TEMPLATE, "the templates of health checks")
            difference = f"the address {address.name} is not checked by {template_id}, which is missing or left out"
            self._conversion.differs(self._name, difference, f"add all pages of {TEMPLATE.command}, or a monitor")
            return None
        self._used.add(self._responses.objects[TEMPLATE][template_id])
        monitor, sources = self._templates[template_id]
        for settings in sources:
            settings.use()
        with_host = self._with_host(Check(json.dumps(monitor)), address)
        if with_host != monitor:
            monitor = with_host | {"name": generated_name(with_host["name"], with_host)}
        self._add("monitors", monitor)
        return monitor

    def _with_host(self, check: Check, address: GtmObject) -> Body:
        """The monitor of a check. If it has no host, it asks for the first access domain that has the address."""
        first_name = self._first_names.setdefault(address, self._name)
        monitor = check.asking_for(first_name).monitor
        if monitor != check.monitor and (first_name != self._name or check != self._conversion.default_check):
            difference = f"the check {check.monitor['name']} has no host: {address.name} is asked for {first_name}"
            self._conversion.differs(self._name, difference, "if users type another name, set its host")
        return monitor

    def _members(self, owner: GtmObject, body: Body) -> Sequence[_Member]:
        """The pools or addresses of an object in their order. `body` has the object's policy."""
        kind = MEMBER_KIND[owner.kind]
        targets = self._responses.objects[kind]

        def read_members(copy: Settings) -> list[_Member]:
            return [_member(targets[entry.text(kind.id_field)], entry) for entry in entries_of(copy, kind)]

        members = sorted(owner.longest(read_members), key=lambda member: member.serial)
        active = next((member.target for member in members[1:] if member.is_active), None)
        if active and body.get("sequence_mode") == "non_preemptive":
            difference = (
                f"has failed over to {active.name} without preemption: trunkline begins with the first {kind.noun}"
            )
            remedy = f"change the order before you apply, or drain the first {kind.noun} once"
            self._conversion.differs(self._name, difference, remedy)
        return members

    def _share(self, member: _Member, body: Body) -> Body:
        """The weight or the lines of a member, if the policy in `body` uses them."""
        if body["policy"] == "weight":
            if not 1 <= member.weight <= MAX_WEIGHT:
                raise Unusable(f"the weight {member.weight} of {member.target.name} is not between 1 and {MAX_WEIGHT}")
            return {"weight": member.weight}
        if body["policy"] != "source_nearest":
            return {}
        codes = {line_name: built_in_line(line_name) for line_name in member.lines}
        for line_name, code in codes.items():
            if code:
                self._conversion.saw(self._name, "", code)
            else:
                difference = f"{member.target.name} is not on the line {line_name}, which trunkline does not know"
                self._conversion.differs(self._name, difference, "define that line by its networks")
        known_codes = [code for code in codes.values() if code]
        return {"lines": list(dict.fromkeys(known_codes))}

    def _list_other_settings(self, instance: GtmObject) -> None:
        if any(copy.peek(key) for copy in instance.copies for key in ALERT_FIELDS):
            self._conversion.note(self._name, ALERTS_NOTE)
        instance.skip(*ALERT_FIELDS)
        if instance.choice("ScheduleZoneMode", ("custom", "sys_assign")) == "sys_assign":
            difference = "is in a zone of Alibaba Cloud, which you cannot delegate to your nodes"
            self._conversion.differs(self._name, difference, "rename it, and change the CNAMEs that lead to it")

    def _claim_name(self, type: str, *, is_enabled: bool) -> bool:
        """Settles a conflict between the access domain and records that trunkline cannot keep at the same name.

        An enabled access domain hides such records, so the records are removed. If the access domain is disabled, the
        records answer, and the result is False: the caller must leave the access domain out.
        """
        key = (self._name, type)
        has_cname = (self._name, "CNAME") in self._conversion.records
        if not is_enabled and (key in self._conversion.steered or has_cname):
            self._conversion.note(self._name, "its access domain is switched off, and its records answer: left out")
            return False
        hidden: object = self._conversion.steered.pop(key, None)
        if not hidden and type == "CNAME":
            hidden = self._conversion.records.pop(key, None)
        if hidden:
            self._conversion.note(self._name, f"its {type} records are hidden by its access domain: left out")
        return True

    def _add(self, section: str, body: Body) -> str:
        name: str = body["name"]
        self.objects[section, name] = body
        return name


def _member(target: GtmObject, entry: Settings) -> _Member:
    is_wrapped = isinstance(entry.peek("RequestSource"), dict)
    lines = entry.child("RequestSource").texts("RequestSource") if is_wrapped else entry.texts("RequestSource")
    is_active = entry.flag("SeqNonPreemptiveSchedule", False)
    return _Member(target, entry.number("SerialNumber", 0), entry.number("WeightValue", 1), lines, is_active)


def _tasks(address: Settings) -> list[tuple[str, int | None]]:
    """The template and the port of each health check."""
    tasks = address.child("HealthTasks").children("HealthTask")
    return [(task.text("TemplateId"), task.number("Port", None)) for task in tasks]


def _is_enabled(gtm_object: GtmObject) -> bool:
    return gtm_object.choice("EnableStatus", ("enable", "disable")) == "enable"


def _common_fields(gtm_object: GtmObject) -> Body:
    """The fields that pools and addresses have in common. A field with its default value is left out."""
    body: Body = {} if _is_enabled(gtm_object) else {"enabled": False}
    judgement = gtm_object.choice("HealthJudgement", JUDGEMENTS)
    if judgement != Judgement.ANY_OK:
        body["judgement"] = judgement
    return body | _remark(gtm_object)


def _remark(gtm_object: GtmObject) -> Body:
    remark = gtm_object.text("Remark")
    return {"remark": remark} if remark else {}


def _policy(gtm_object: GtmObject, policy_field: str) -> Body:
    body = {"policy": gtm_object.choice(policy_field, POLICIES)}
    mode = gtm_object.choice("SequenceLbStrategyMode", SEQUENCE_MODES)
    if body["policy"] == "sequence" and mode != "preemptive":
        body["sequence_mode"] = "non_preemptive"
    return body
