"""All kinds of documents, and their sections in files."""

from collections.abc import Mapping

from trunkline.documents import node_documents
from trunkline.documents.accepted_gap import AcceptedGap
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.invitation import Invitation
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence
from trunkline.documents.team import Team
from trunkline.documents.token import Token
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone

_MODELS: tuple[type[Document], ...] = (
    Zone,
    Monitor,
    Address,
    Pool,
    AccessDomain,
    CustomLine,
    Override,
    Maintenance,
    Silence,
    Location,
    ContactGroup,
    Team,
    Settings,
    Token,
    AcceptedGap,
    Invitation,
    node_documents.ActiveMember,
    node_documents.Ranking,
    node_documents.FoundLines,
    node_documents.LastGood,
    node_documents.LeftAddresses,
    node_documents.BrakeRelease,
    node_documents.CookieSecret,
    node_documents.Authority,
    node_documents.Installation,
    ZoneKeys,
    node_documents.ZoneDeletion,
    node_documents.HandChange,
    node_documents.EmptiedZone,
    node_documents.KeptSerial,
    node_documents.SerialSkip,
    node_documents.ClusterNode,
    node_documents.NodeSchema,
    node_documents.Promotion,
)

KINDS: Mapping[str, type[Document]] = {model.kind: model for model in _MODELS}
"""Every kind in a store. Tokens and documents that nodes write have no section in files."""

SECTIONS: Mapping[str, type[Document]] = {section: KINDS[kind] for kind, section in SECTION_OF.items()}
"""Section name in files and API paths → class of its documents, in the order of exported files."""
