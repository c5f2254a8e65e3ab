"""Amazon Route 53: the responses of list-resource-record-sets, and those about health checks and CIDR locations.

`pages` reads the files, and `record_sets` builds a tree for each name by following its aliases. `routing` reduces that
tree to the `rules` for one client, and `groups` turns the rules of all clients into pools.
"""

from collections.abc import Sequence

from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, Provider
from trunkline.importers.route53.cidr import Collections
from trunkline.importers.route53.geography import orders_of, site_of
from trunkline.importers.route53.groups import steering_by_site, steering_of
from trunkline.importers.route53.health_checks import HealthChecks
from trunkline.importers.route53.pages import EXPORT_RECORDS, read_pages
from trunkline.importers.route53.record_sets import STEERED_TYPES, Choice, RecordSets
from trunkline.importers.route53.routing import Router
from trunkline.importers.route53.rules import Answer, answers_in, usual_values
from trunkline.importers.settings import ANY_VALUE
from trunkline.lines.catalogue import DEFAULT


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    pages = read_pages(files, conversion)
    health_checks = HealthChecks(pages.health_checks, conversion)
    collections = Collections(pages.cidr_blocks, pages.record_sets, conversion)
    record_sets = RecordSets(pages.record_sets, health_checks, collections, conversion)
    for name, type in record_sets.keys:
        with conversion.reading(name, f"the {type} records"):
            conversion.saw(name, type)
            _convert(name, type, record_sets.tree(name, type), conversion)
    health_checks.note_unused()


def _convert(name: str, type: str, tree: Choice, conversion: Conversion) -> None:
    """Adds the answers of one name and type."""
    router = Router(name, conversion)
    by_site = router.outcomes_by_site(tree) if type in STEERED_TYPES else {}
    outcomes = by_site or router.outcomes_by_line(tree)
    rule = outcomes[next(iter(by_site), DEFAULT)].rule
    is_constant = isinstance(rule, Answer) and all(outcome.rule == rule for outcome in outcomes.values())
    if type not in STEERED_TYPES and not is_constant:
        difference = f"its {type} records depend on the client or on health: all clients get the usual ones"
        conversion.differs(name, difference, "only A, AAAA and CNAME can be steered, so check that these suit all")
    ttls = {member.ttl for member in tree.leaves() if member.ttl is not None}
    if len(ttls) > 1:
        conversion.note(name, f"its {type} records have different TTLs: all get the lowest")
    ttl = min(ttls, default=None)
    rules = [outcome.healthy if by_site else outcome.rule for outcome in outcomes.values()]
    answers = [answer for used in rules for answer in answers_in(used)]
    answered = {*answer.values for answer in answers}
    for value in dict.fromkeys(value for member in tree.leaves() for value in member.values):
        if value not in answered:
            conversion.note(name, f"{type} {value} is left out, because no client gets it in any state of health")
    if type not in STEERED_TYPES or (is_constant and not answers[0].is_flattened):
        conversion.record(name, type, ttl, usual_values(rule))
        return
    for answer in answers:
        for caveat in answer.condition.caveats:
            conversion.differs(name, caveat.difference, caveat.remedy)
    for line in orders_of(tuple(filter(None, map(site_of, by_site)))):
        conversion.saw(name, type, line)  # so that `compare` asks for these clients
    steering = steering_by_site(type, by_site) if by_site else steering_of(name, type, outcomes, conversion)
    conversion.steer(name, type, ttl, steering)


PROVIDER = Provider(
    "route53",
    "Amazon Route 53",
    f"{EXPORT_RECORDS} > records.json",
    _read,
    no_effect={
        "CallerReference": ANY_VALUE,
        "Comment": ANY_VALUE,
        "EndpointType": ("PUBLIC",),
        "HealthCheckVersion": ANY_VALUE,
        "HostedZoneId": ANY_VALUE,
        "MaxItems": ANY_VALUE,
        "MeasureLatency": ANY_VALUE,
        "MultiValueAnswer": (False,),
        "ResponseMetadata": ANY_VALUE,
        "SetIdentifier": ANY_VALUE,
    },
)
