"""Random changes, each as the request for its preview and the request that makes it."""

import json
from copy import deepcopy
from random import Random
from typing import NamedTuple

from tests.previews import company
from tests.previews.company import CHILD, HOSTS, NETWORKS, PARENT, POOLS, SERVERS, WILDCARDS, Json
from tests.previews.scene import Scene

KINDS = {"access_domains": "access_domain", "pools": "pool", "addresses": "address", "zones": "zone"}
FOREIGN_DS = f"1 13 2 {'ab' * 32}"


class Change(NamedTuple):
    title: str
    preview: str
    write: str
    body: Json | None = None


def apply(title: str = "", **sections: list[Json]) -> Change:
    return Change(title or f"apply {json.dumps(sections)}", "POST /plan", "POST /apply", sections)


def undo(revision: int) -> Change:
    return Change(f"undo {revision}", f"GET /undo?revision={revision}", f"POST /undo?revision={revision}")


def key_of(section: str, document: Json) -> str:
    return f"{document['name']}/{document['type']}" if section == "access_domains" else document["name"]


class Operator:
    """Draws one change. A method returns None if the scene has nothing for it to change."""

    def __init__(self, random: Random, scene: Scene, revisions: list[int]) -> None:
        self.random = random
        self.scene = scene
        self.revisions = revisions
        self.documents = deepcopy(scene.documents)
        self.zones = {zone["name"]: zone for zone in self.documents["zones"]}

    def draw(self) -> Change | None:
        weights = {
            self.override: 8,
            self.undrain: 7,
            self.put_domains: 3,
            self.put_pools: 2,
            self.switch: 4,
            self.set_ttl: 1,
            self.set_monitors: 2,
            self.delete: 2,
            self.prune: 1,
            self.put_record: 5,
            self.delete_record: 3,
            self.switch_signing: 2,
            self.switch_ds: 2,
            self.switch_child: 1,
            self.undo: 2,
            self.roll_back: 2,
        }
        [method] = self.random.choices([*weights], [*weights.values()])
        return method()

    def override(self) -> Change:
        server = self.random.choice(SERVERS)
        names = [company.address(server, version)["name"] for version in self.random.choice([[4], [6], [4, 6]])]
        state = self.random.choice(["drain", "drain", "drain", "down", "up"])
        overrides = [{"name": name, "state": state, "reason": "work"} for name in names]
        return apply(f"override {names}: {state}", overrides=overrides)

    def undrain(self) -> Change | None:
        if not self.scene.overrides:
            return None
        names = self._one_or_all([*self.scene.overrides])
        return Change(f"undrain {names}", "POST /plan/undrain", "POST /undrain", {"addresses": names})

    def put_domains(self) -> Change:
        name = self.random.choice([PARENT, *HOSTS, *WILDCARDS])
        if self.random.random() < 0.15:
            return apply(access_domains=[{"name": name, "type": "CNAME", "enabled": True, "pools": ["alias"]}])
        return apply(access_domains=company.random_domains(self.random, name))

    def put_pools(self) -> Change:
        return apply(pools=self._one_or_all(company.random_pools(self.random, self.random.choice(POOLS))))

    def switch(self) -> Change | None:
        section = self.random.choice(["access_domains", "access_domains", "pools", "addresses"])
        is_enabled = self.random.random() < 0.5
        return self._set(section, "enabled", is_enabled)

    def set_ttl(self) -> Change | None:
        return self._set("access_domains", "ttl", self.random.choice([30, 60]))

    def set_monitors(self) -> Change:
        address = company.address(self.random.choice(SERVERS), self.random.choice([*NETWORKS]))
        return apply(addresses=[address | {"monitors": self.random.choice([[], ["tcp"]])}])

    def delete(self) -> Change | None:
        if not self.documents["access_domains"]:
            return None
        return self._delete("access_domains", self.random.choice(self.documents["access_domains"]))

    def prune(self) -> Change:
        names = self.random.sample([*HOSTS, *WILDCARDS], 2)
        domains = [domain for domain in self.documents["access_domains"] if domain["name"] not in names]
        return self._prune(f"prune the access domains of {names}", access_domains=domains)

    def put_record(self) -> Change:
        record = company.random_record(self.random)
        is_in_child = CHILD in self.zones and company.is_within(record["name"], f"{CHILD}.")
        return self._put_record(self.zones[CHILD if is_in_child else PARENT], record)

    def delete_record(self) -> Change | None:
        zone = self.random.choice(self.documents["zones"])
        record = self.random.choice(zone["records"])
        if record["type"] == "NS" or record["name"] == f"{company.NAME_SERVER}.":
            return None
        zone["records"].remove(record)
        return apply(f"delete {record} from {zone['name']}", zones=[zone])

    def switch_signing(self) -> Change:
        zone = self.random.choice(self.documents["zones"])
        if zone.pop("dnssec"):
            return apply(f"apply {zone['name']} without dnssec", zones=[zone])
        return apply(f"sign {zone['name']}", zones=[zone | {"dnssec": True}])

    def switch_ds(self) -> Change | None:
        ds = FOREIGN_DS if self.random.random() < 0.1 else self.scene.signed.get(CHILD)
        return self._put_record(self.zones[PARENT], company.record(CHILD, "DS", ds)) if ds else None

    def switch_child(self) -> Change:
        parent = self.zones[PARENT]
        parent["records"] = [record for record in parent["records"] if record["name"] != f"{CHILD}."]
        if CHILD not in self.zones:
            parent["records"].append(company.name_servers(CHILD))
            child = {"name": CHILD, "records": [company.name_servers(CHILD)]}
            return apply(f"create and delegate {CHILD}", zones=[parent, child])
        if self.random.random() < 0.3:
            return self._delete("zones", self.zones[CHILD])
        return self._prune(f"prune {CHILD} and its delegation", zones=[parent])

    def undo(self) -> Change | None:
        return undo(self.random.choice(self.revisions[-5:])) if self.revisions else None

    def roll_back(self) -> Change | None:
        """Many changes in one write."""
        if not self.revisions:
            return None
        revision = self.random.choice(self.revisions)
        path = f"/rollback?revision={revision}"
        return Change(f"roll back to {revision}", f"GET {path}", f"POST {path}")

    def _one_or_all(self, items: list) -> list:
        return self.random.choice([items, [self.random.choice(items)]])

    def _set(self, section: str, field: str, value: object) -> Change | None:
        others = [document for document in self.documents[section] if document[field] != value]
        if not others:
            return None
        key = key_of(section, self.random.choice(others))
        preview = f"POST /plan/patch?kind={KINDS[section]}&key={key}"
        return Change(f"set {key} {field}={value}", preview, f"PATCH /{section}/{key}", {field: value})

    def _delete(self, section: str, document: Json) -> Change:
        key = key_of(section, document)
        return Change(f"delete {key}", f"GET /deletion?kind={KINDS[section]}&key={key}", f"DELETE /{section}/{key}")

    def _prune(self, title: str, **sections: list[Json]) -> Change:
        return Change(title, "POST /plan?prune=true", "POST /apply?prune=true", self.documents | sections)

    def _put_record(self, zone: Json, record: Json) -> Change:
        others = [old for old in zone["records"] if (old["name"], old["type"]) != (record["name"], record["type"])]
        return apply(f"put {record} into {zone['name']}", zones=[zone | {"records": [*others, record]}])
