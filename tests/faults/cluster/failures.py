"""How each kind of failure begins and ends."""

import threading
from collections.abc import Callable, Mapping, Sequence
from time import monotonic, sleep

from tests.faults.cluster.etcd_member import EtcdMember
from tests.faults.cluster.network import Network
from tests.faults.cluster.presence import Presence
from tests.faults.cluster.schedule import Event, Kind
from tests.faults.cluster.site import Site

LATE = 1.3
"""Seconds by which a member answers late: longer than nodes wait for one."""

REPORTED_WITHIN = 20.0
"""Seconds after which each node must have reported that etcd is full."""


class Failures:
    """Of these sites. `revive` is called for a node that was started again, `report` for a broken guarantee."""

    def __init__(
        self,
        sites: Sequence[Site],
        network: Network,
        presence: Presence,
        revive: Callable[[Site], None],
        report: Callable[[float, str], None],
    ) -> None:
        self._sites = {one.number: one for one in sites}
        self._network = network
        self._presence = presence
        self._revive = revive
        self._report = report
        self._leader: dict[Event, EtcdMember] = {}

    def begin(self, event: Event) -> None:
        """What was well before fails."""
        ACTIONS[event.kind][0](self, event)
        self._presence.update()

    def end(self, event: Event) -> None:
        """It works again, or can be repaired from now on."""
        ACTIONS[event.kind][1](self, event)
        self._presence.update()

    def repair(self) -> None:
        """Starts the members of etcd that ended by themselves, as a service manager does."""
        for site in self._sites.values():
            if not site.etcd.runs:
                site.etcd.start()

    def _of(self, event: Event) -> list[Site]:
        return [self._sites[one] for one in event.sites]

    def _kill_nodes(self, event: Event) -> None:
        for site in self._of(event):
            self._presence.down.setdefault(site.number, monotonic())
            site.node.kill()

    def _start_nodes(self, event: Event) -> None:
        for site in self._of(event):
            site.node.start()
            self._revive(site)

    def _kill_members(self, event: Event) -> None:
        for site in self._of(event):
            site.etcd.kill()

    def _start_members(self, event: Event) -> None:
        for site in self._of(event):
            site.etcd.start()

    def _kill_sites(self, event: Event) -> None:
        self._kill_members(event)
        self._kill_nodes(event)

    def _start_sites(self, event: Event) -> None:
        self._start_members(event)
        self._start_nodes(event)

    def _kill_leader(self, event: Event) -> None:
        self._find_leader(event).kill()

    def _start_leader(self, event: Event) -> None:
        self._leader.pop(event).start()

    def _pause_leader(self, event: Event) -> None:
        self._find_leader(event).pause()

    def _resume_leader(self, event: Event) -> None:
        self._leader.pop(event).resume()

    def _find_leader(self, event: Event) -> EtcdMember:
        """Any member while none leads."""
        members = [one.etcd for one in self._sites.values()]
        self._leader[event] = found = next((one for one in members if one.leads()), members[0])
        return found

    def _pause_members(self, event: Event) -> None:
        for site in self._of(event):
            site.etcd.pause()

    def _resume_members(self, event: Event) -> None:
        for site in self._of(event):
            site.etcd.resume()

    def _pause_nodes(self, event: Event) -> None:
        for site in self._of(event):
            self._presence.paused.add(site.number)
            site.node.pause()

    def _resume_nodes(self, event: Event) -> None:
        for site in self._of(event):
            site.node.resume()
            self._presence.paused.discard(site.number)

    def _part(self, event: Event) -> None:
        self._network.part([event.sites, self._sites.keys() - {*event.sites}])
        self._presence.part = frozenset(event.sites)

    def _separate(self, event: Event) -> None:
        self._network.separate(event.sites)
        self._presence.separate = frozenset(event.sites)

    def _heal(self, _: Event) -> None:
        self._network.heal()
        self._presence.part = self._presence.separate = frozenset()

    def _compact(self, event: Event) -> None:
        """The member does nothing else meanwhile, so nobody waits for it here."""
        for site in self._of(event):
            threading.Thread(target=site.etcd.compact, daemon=True).start()

    def _set_clocks(self, event: Event) -> None:
        for site in self._of(event):
            site.clock.set(event.step)

    def _reset_clocks(self, event: Event) -> None:
        for site in self._of(event):
            site.clock.set(0)

    def _fill_disks_of_nodes(self, event: Event) -> None:
        for site in self._of(event):
            site.fill_disk(site.node.state)

    def _free_disks_of_nodes(self, event: Event) -> None:
        for site in self._of(event):
            site.free_disk(site.node.state)

    def _fill_disks_of_members(self, event: Event) -> None:
        for site in self._of(event):
            site.fill_disk(site.etcd.folder)

    def _free_disks_of_members(self, event: Event) -> None:
        """A member that cannot write ends."""
        for site in self._of(event):
            site.free_disk(site.etcd.folder)
            if not site.etcd.runs:
                site.etcd.start()

    def _use_quota(self, event: Event) -> None:
        for site in self._of(event):
            site.etcd.use_quota()

    def _free_quota(self, event: Event) -> None:
        """As the problem that the nodes report says. It must be there."""
        until = monotonic() + REPORTED_WITHIN
        for site in self._sites.values():
            while "has no space" not in site.node.api.request("GET", "/readyz", within=5).text:
                if monotonic() > until:
                    self._report(monotonic(), f"{site.node.name} does not report that etcd is full")
                    break
                sleep(0.1)
        for site in self._sites.values():
            site.etcd.compact()
        for site in self._of(event):
            site.etcd.end_alarms()
            if site.etcd.is_full():
                self._report(monotonic(), "etcd is still full, so the rest of the run tests no writes")

    def _write_often(self, event: Event) -> None:
        """A script that writes one after the other. Clients of all nodes write too, and none may be refused for it."""
        until = monotonic() + event.ends - event.begins
        for site in self._of(event):
            threading.Thread(target=_write_until, args=(site, until), daemon=True).start()

    def _delay_members(self, event: Event) -> None:
        """Their answers come late again and again: nodes send the requests to another member too."""
        until = monotonic() + event.ends - event.begins
        for site in self._of(event):
            threading.Thread(target=_delay_until, args=(site.etcd, until), daemon=True).start()

    def _nothing(self, _: Event) -> None:
        """It is over by itself."""


def _write_until(site: Site, until: float) -> None:
    number = 0
    while monotonic() < until:
        number += 1
        address = {"name": f"often-{site.number}", "endpoint": f"127.8.0.{number % 250 + 1}"}
        site.node.api.request("PUT", f"/v1/addresses/{address['name']}", address, within=5)


def _delay_until(member: EtcdMember, until: float) -> None:
    while monotonic() < until - LATE:
        member.pause()
        sleep(LATE)
        member.resume()
        sleep(LATE / 5)


Action = Callable[[Failures, Event], None]

ACTIONS: Mapping[Kind, tuple[Action, Action]] = {
    "kill node": (Failures._kill_nodes, Failures._start_nodes),
    "kill etcd": (Failures._kill_members, Failures._start_members),
    "kill leader": (Failures._kill_leader, Failures._start_leader),
    "kill site": (Failures._kill_sites, Failures._start_sites),
    "pause node": (Failures._pause_nodes, Failures._resume_nodes),
    "pause etcd": (Failures._pause_members, Failures._resume_members),
    "pause leader": (Failures._pause_leader, Failures._resume_leader),
    "part network": (Failures._part, Failures._heal),
    "separate sites": (Failures._separate, Failures._heal),
    "compact etcd": (Failures._compact, Failures._nothing),
    "set clock": (Failures._set_clocks, Failures._reset_clocks),
    "fill node's disk": (Failures._fill_disks_of_nodes, Failures._free_disks_of_nodes),
    "fill etcd's disk": (Failures._fill_disks_of_members, Failures._free_disks_of_members),
    "use etcd's quota": (Failures._use_quota, Failures._free_quota),
    "delay etcd": (Failures._delay_members, Failures._nothing),
    "write often": (Failures._write_often, Failures._nothing),
}
"""How each begins, and how it ends."""
