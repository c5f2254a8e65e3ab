"""Where the pages of names are known to fail, for questions about answers that users do not get yet."""

from collections.abc import Iterable, Mapping, Set

from trunkline.documents.config import Config
from trunkline.impact.problems.lost_pages import LostPages
from trunkline.steering.choice import Choice
from trunkline.steering.failing_pages import Failures, all_stored_failures


def known_page_failures(config: Config, lost: LostPages) -> Mapping[str, Failures]:
    """By the key of an access domain: the stored failures, and those that users meet."""
    failures: dict[str, dict[str, set[str]]] = {}
    for key, record in config.left_addresses.items():
        if record.addresses and key in config.access_domains:
            for address, stored in all_stored_failures(config.access_domains[key], config):
                failures.setdefault(key, {}).setdefault(stored.name, set()).add(address)
    for page in lost.pages:
        if not page.visit.task.ip:  # a flattened host may have other IP addresses
            failures.setdefault(page.key, {}).setdefault(page.visit.name, set()).add(page.address)
    return failures


def answered_addresses(choice: Choice) -> set[str]:
    """The names of the addresses that the clients with a choice can get."""
    return {address.name for pool in choice.pools for address in pool.addresses}


def lacks_page(choice: Choice, failing: Set[str]) -> bool:
    """Whether the clients with a choice get only addresses on which a page fails."""
    answered = answered_addresses(choice)
    return bool(answered) and answered <= failing


def loses_page(before: Choice, after: Choice, failing_sets: Iterable[Set[str]]) -> bool:
    """Whether clients lose a page that they had. `failing_sets` has the failing addresses of each public name."""
    is_lost = any(lacks_page(after, failing) and not lacks_page(before, failing) for failing in failing_sets)
    return is_lost and not before.lacks_server
