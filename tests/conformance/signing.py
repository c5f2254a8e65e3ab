"""Signs zones, and checks responses from them with dnspython's validator."""

from dataclasses import replace

import dns.dnssec
import dns.dnssectypes
import dns.message
import dns.name
import dns.rdatatype
import dns.rrset
from cryptography.hazmat.primitives.asymmetric import ec
from dns.rdatatype import RdataType

from trunkline.snapshot.snapshot import RecordSet, ZoneKey, ZoneRecords

ALGORITHM = dns.dnssectypes.Algorithm.ECDSAP256SHA256
SIGNING_KEY = 257
NXNAME = 128


def make_key() -> ZoneKey:
    """A new key."""
    pair = ec.generate_private_key(ec.SECP256R1())
    dnskey = dns.dnssec.make_dnskey(pair.public_key(), ALGORITHM, SIGNING_KEY)
    private = pair.private_numbers().private_value.to_bytes(32)
    return ZoneKey(dns.dnssec.key_id(dnskey), private, dnskey.key)


def signed(zone: ZoneRecords, *keys: ZoneKey) -> ZoneRecords:
    """The zone with these keys and their DNSKEY records."""
    records = RecordSet(RdataType.DNSKEY, 600, tuple(b"\x01\x01\x03\x0d" + key.public for key in keys))
    names = {**zone.names, zone.origin: (*zone.names[zone.origin], records)}
    return replace(zone, names=names, keys=keys)


class Validator:
    """Knows the keys of zones, and which zones are not signed."""

    def __init__(self, *zones: ZoneRecords) -> None:
        self.keys = {dns.name.from_wire(zone.origin, 0)[0]: zone.keys for zone in zones}

    def zone_of(self, rrset: dns.rrset.RRset) -> dns.name.Name | None:
        """The zone that signs these records; None if it is not signed."""
        name = rrset.name.parent() if is_of_parent(rrset) else rrset.name
        closest = max((zone for zone in self.keys if name.is_subdomain(zone)), key=len, default=None)
        return closest if closest is not None and self.keys[closest] else None

    def check(self, response: dns.message.Message) -> None:
        """Checks all signatures and proofs, and that no others are missing."""
        for section in (response.answer, response.authority):
            for rrset in section:
                if rrset.rdtype != RdataType.RRSIG:
                    self._check_set(response, section, rrset)
        for rrset in response.additional:
            if rrset.rdtype == RdataType.RRSIG:
                covered = response.find_rrset(response.additional, rrset.name, rrset.rdclass, rrset.covers)
                self._check_set(response, response.additional, covered)
        self._check_proof(response)

    def _check_set(self, response: dns.message.Message, section: list[dns.rrset.RRset], rrset: dns.rrset.RRset) -> None:
        signatures = response.get_rrset(section, rrset.name, rrset.rdclass, RdataType.RRSIG, rrset.rdtype)
        zone = self.zone_of(rrset)
        is_delegation = section is response.authority and rrset.rdtype == RdataType.NS
        made_from_dname = rrset.rdtype == RdataType.CNAME and any(
            one.rdtype == RdataType.DNAME and rrset.name.is_subdomain(one.name) for one in response.answer
        )
        if zone is None or is_delegation or made_from_dname:
            assert signatures is None, rrset
            return
        assert signatures is not None, f"not signed: {rrset}"
        assert signatures.ttl == rrset.ttl
        assert sorted(signature.key_tag for signature in signatures) == sorted(key.tag for key in self.keys[zone])
        for signature in signatures:
            dns.dnssec.validate_rrsig(rrset, signature, {zone: self.dnskeys(zone)})

    def dnskeys(self, zone: dns.name.Name) -> dns.rrset.RRset:
        """The DNSKEY records of a zone."""
        texts = [dns.dnssec.make_dnskey(public_key(key), ALGORITHM, SIGNING_KEY) for key in self.keys[zone]]
        return dns.rrset.from_rdata_list(zone, 600, texts)

    def _check_proof(self, response: dns.message.Message) -> None:
        """A negative answer proves that its last name has no such records, a delegation that it has no DS records."""
        types = {rrset.rdtype: rrset for rrset in response.authority if rrset.rdtype != RdataType.RRSIG}
        proof = types.get(RdataType.NSEC)
        if delegation := types.get(RdataType.NS):
            assert (proof is not None or RdataType.DS in types) == (self.zone_of(delegation) is not None)
            denied = RdataType.DS
            name = delegation.name
        elif (soa := types.get(RdataType.SOA)) and self.zone_of(soa):
            assert proof is not None, "no proof"
            denied = response.question[0].rdtype
            name = last_name(response)
        else:
            assert proof is None
            return
        if proof is not None:
            listed = listed_types(proof)
            assert (proof.name, proof[0].next) == (name, dns.name.Name([b"\0", *name.labels]))
            assert denied not in listed or NXNAME in listed
            assert {RdataType.RRSIG, RdataType.NSEC} <= listed
            assert RdataType.NS in listed or not delegation


def is_of_parent(rrset: dns.rrset.RRset) -> bool:
    """Whether records at a delegation belong to the zone above it."""
    listed = listed_types(rrset) if rrset.rdtype == RdataType.NSEC else set()
    return rrset.rdtype == RdataType.DS or (RdataType.NS in listed and RdataType.SOA not in listed)


def public_key(key: ZoneKey) -> ec.EllipticCurvePublicKey:
    """The public key for `cryptography`."""
    return ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), b"\x04" + key.public)


def last_name(response: dns.message.Message) -> dns.name.Name:
    """The name at the end of the CNAME chain."""
    name = response.question[0].name
    type_ = response.question[0].rdtype
    aliases = {rrset.name: rrset[0].target for rrset in response.answer if rrset.rdtype == RdataType.CNAME}
    while name in aliases and type_ != RdataType.CNAME:
        name = aliases.pop(name)
    return name


def listed_types(nsec: dns.rrset.RRset) -> set[int]:
    """The types in the bitmap of an NSEC record."""
    return {
        window * 256 + byte * 8 + bit
        for window, bits in nsec[0].windows
        for byte, value in enumerate(bits)
        for bit in range(8)
        if value & 0x80 >> bit
    }
