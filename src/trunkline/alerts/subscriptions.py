"""Finds the contact groups that get no alerts, and the change of the settings that would correct that."""

import json
import re

from trunkline.documents.config import Config
from trunkline.reasons.reason import Reason


def why_no_alerts(group: str, config: Config) -> Reason | None:
    """Why a contact group gets no alerts, with the remedy; None if it gets some."""
    if group in _alerted_groups(config):
        return None
    return Reason("contact_without_alerts", name=group, change=_subscription(group, config))


def _alerted_groups(config: Config) -> set[str]:
    """The groups that get any alerts. It reads all access domains."""
    groups = set(config.alert_groups if config.settings.alert_events else ())
    groups.update(name for name, group in config.contact_groups.items() if group.team)
    for domain in config.access_domains.values():
        if domain.alert_mode == "instance_config" and domain.alert_events:
            groups.update(domain.alert_groups)
    return groups


def _subscription(group: str, config: Config) -> str:
    """The argument of `trunkline set` that sends alerts to this group too."""
    groups = config.alert_groups
    if group in groups:
        return "alert_events=null"
    return f"alert_groups=[{', '.join(map(_yaml_text, (*groups, group)))}]"


def _yaml_text(name: str) -> str:
    """A name for a list in YAML, in quotes unless it is certain to be read as the same text."""
    is_plain = re.fullmatch(r"[^\W\d][\w -]*", name) and name.lower() not in ("true", "false", "null")
    return name if is_plain else json.dumps(name, ensure_ascii=False)
