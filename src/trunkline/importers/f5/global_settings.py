"""The settings that apply to all wide IPs."""

from dataclasses import dataclass

from trunkline.importers.f5.objects import Objects, is_on
from trunkline.importers.settings import Settings

RCODES = ("noerror", "formerr", "servfail", "nxdomain", "notimpl", "refused")

HOUSEKEEPING = (
    *("auto-discovery", "automatic-configuration-", "cache-ldns-", "domain-name-check", "forward-status", "gtm-sets-"),
    *("heartbeat-", "iquery-", "monitor-disabled-", "nethsm-", "peer-leader", "synchroniz", "wideip-zone-"),
)
"""The prefixes of the general settings that concern only the operation of the BIG-IP devices."""

FOR_LISTED_FEATURES = (
    *("drain-persistent-", "static-persist-", "ignore-ltm-rate-", "ignore-path-ttl", "nsec3-", "send-wildcard-rrs"),
    *("allow-nxdomain-", "default-probe-", "hops-", "inactive-", "ldns-update-", "max-synchronous-", "metrics-"),
    *("path-ttl", "paths-retry", "addresses"),
)
"""The prefixes of the settings for persistence, dynamic modes, BIND and DNSSEC. These features are listed where they
are used."""


@dataclass(slots=True)
class GlobalSettings:
    """The settings, with BIG-IP's defaults.

    `failure_rcode` is the response code for when no pool has an answer. If it is empty, BIG-IP's BIND answers then.
    """

    longest_match: bool = True
    allow_zero_scores: bool = True
    fallback_respects_health: bool = False
    virtuals_depend_on_server: bool = True
    prefer_client_subnet: bool = False
    failure_rcode: str = ""


def read_global_settings(objects: Objects) -> GlobalSettings:
    """Reads the global settings. A part that cannot be read is listed, and its defaults apply."""
    values = GlobalSettings()
    for entry in objects.all("global-settings"):
        settings = entry.settings
        with objects.conversion.reading_object(settings.label):
            keys = settings.keys()
            ignored_keys = [key for key in keys if key.startswith((*HOUSEKEEPING, *FOR_LISTED_FEATURES))]
            settings.skip(*ignored_keys)
            if entry.name == "general":
                values.allow_zero_scores = is_on(settings, "topology-allow-zero-scores", default=True)
                values.virtuals_depend_on_server = is_on(settings, "virtuals-depend-on-server-state", default=True)
            elif entry.name == "load-balancing":
                values.longest_match = is_on(settings, "topology-longest-match", default=True)
                values.fallback_respects_health = is_on(settings, "respect-fallback-dependency")
                values.prefer_client_subnet = is_on(settings, "topology-prefer-edns0-client-subnet")
                values.failure_rcode = read_failure_rcode(settings)
    return values


def read_failure_rcode(settings: Settings) -> str:
    """The response code for when no pool has an answer; empty if there is none."""
    rcode = settings.choice("failure-rcode", RCODES, "noerror")
    settings.skip("failure-rcode-ttl")  # how long resolvers may cache that response
    return rcode if is_on(settings, "failure-rcode-response") else ""
