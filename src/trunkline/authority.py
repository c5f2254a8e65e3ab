"""The certificate authority of an installation: its keys and certificates, and how a member verifies a node.

    former authority ──endorses──► authority ──signs──► the certificate of each node, for NODE_NAME

Members verify the authority instead of the host in a URL, so a new address or NAT needs no new certificate. A replaced
authority endorses its successor, so a member that knows only the former one can still connect and learn the new one.
"""

import hashlib
import secrets
import ssl
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from ipaddress import ip_address
from typing import Any

lazy from cryptography import x509
lazy from cryptography.exceptions import UnsupportedAlgorithm
lazy from cryptography.hazmat.primitives.asymmetric import ec
lazy from cryptography.hazmat.primitives.hashes import SHA256
lazy from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
    load_pem_private_key,
)

NODE_NAME = "node.trunkline.invalid"
"""The name in the certificates of all nodes. No public authority may issue a certificate for it (RFC 6761)."""

HANDSHAKE_NAMES = (None, NODE_NAME)
"""The server names (SNI) that a member tries in turn. It begins without one, because filters reset or drop connections
for names that they do not know. Only a node that also has a certificate from a file needs the name."""

AUTHORITY_NAME = "trunkline authority"
"""The common name of every authority begins with these words."""

NODE_LIFETIME = 90 * 86_400.0
"""Seconds for which a node's certificate is valid after it was signed."""

CLOCK_SKEW = NODE_LIFETIME / 3
"""Seconds by which the clocks of a node and a member may differ. A certificate is valid from this long before it was
signed, and is renewed this long before it ends."""

ALWAYS = datetime(2000, 1, 1, tzinfo=UTC), datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC)
"""The validity of an authority (RFC 5280 section 4.1.2.5). It depends on no clock, and ends only by replacement."""

NO_CERTIFICATE_YET = ssl.ALERT_DESCRIPTION_CERTIFICATE_UNOBTAINABLE
"""The TLS alert of a node that knows no authority, as while it starts. It lets members tell this from a wrong one."""


@dataclass(frozen=True, slots=True)
class KeyPair:
    """A certificate and its private key, both as PEM."""

    certificate: str
    key: str = field(repr=False)


def make_authority() -> KeyPair:
    """A new authority with a name of its own."""
    key = _new_key()
    name = _name(f"{AUTHORITY_NAME} {secrets.token_hex(8)}")
    return KeyPair(_sign(_authority_draft(name, key), name, key), _key_text(key))


def endorse(successor: KeyPair, former: KeyPair) -> str:
    """A certificate for the name and key of the authority `successor`, signed by the authority `former`."""
    draft = _authority_draft(_read_certificate(successor.certificate).subject, _read_key(successor.key))
    return _sign(draft, _read_certificate(former.certificate).subject, _read_key(former.key))


def sign_node(authority: KeyPair, now: float, hosts: Iterable[str] = ()) -> KeyPair:
    """A new key and certificate for a node. It is also valid for `hosts`, for clients that verify the host of a URL."""
    key = _new_key()
    validity = datetime.fromtimestamp(now - CLOCK_SKEW, UTC), datetime.fromtimestamp(now + NODE_LIFETIME, UTC)
    names = [_alternative_name(host) for host in dict.fromkeys((NODE_NAME, *hosts))]
    draft = _draft(_name(NODE_NAME), key, validity, is_authority=False)
    draft = draft.add_extension(x509.SubjectAlternativeName(names), critical=False)
    draft = draft.add_extension(x509.ExtendedKeyUsage([x509.oid.ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
    issuer = _read_certificate(authority.certificate).subject
    return KeyPair(_sign(draft, issuer, _read_key(authority.key)), _key_text(key))


def key_hash(certificate_pem: str) -> str:
    """The SHA-256 hash of a certificate's public key, in hexadecimal. Raises ValueError unless the text is exactly one
    certificate: a second one would be trusted too, although the hash does not cover it."""
    if certificate_pem.count("-----BEGIN") != 1:
        raise ValueError("the text is not exactly one certificate")
    try:
        key = _read_certificate(certificate_pem).public_key()
    except (UnsupportedAlgorithm, x509.InvalidVersion) as error:
        raise ValueError(str(error)) from None
    return hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).hexdigest()


class _MemberContext(ssl.SSLContext):
    """Sends `name` in the handshake, whichever host the caller names."""

    name: str | None

    def wrap_socket(self, *args: Any, **options: Any) -> ssl.SSLSocket:
        options["server_hostname"] = self.name
        return super().wrap_socket(*args, **options)

    def wrap_bio(self, *args: Any, **options: Any) -> ssl.SSLObject:
        options["server_hostname"] = self.name
        return super().wrap_bio(*args, **options)


def member_context(certificate_pem: str, name: str | None = NODE_NAME) -> ssl.SSLContext:
    """The TLS settings of a client that accepts only the nodes of this authority, at any address.

    Without a name, none is sent or verified. That accepts the same servers, because an authority signs only for nodes.
    Raises ssl.SSLError if the text has no certificate.
    """
    context = _context_sending(name)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    context.load_verify_locations(cadata=certificate_pem)
    return context


def unverified_context(name: str | None) -> ssl.SSLContext:
    """The TLS settings of a client that accepts any server, to fetch the authority whose hash it knows."""
    context = _context_sending(name)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def _context_sending(name: str | None) -> ssl.SSLContext:
    context = _MemberContext(ssl.PROTOCOL_TLS_CLIENT)
    context.name = name
    context.check_hostname = name is not None
    return context


def _authority_draft(name: x509.Name, key: ec.EllipticCurvePrivateKey) -> x509.CertificateBuilder:
    return _draft(name, key, ALWAYS, is_authority=True)


def _draft(
    name: x509.Name, key: ec.EllipticCurvePrivateKey, validity: tuple[datetime, datetime], *, is_authority: bool
) -> x509.CertificateBuilder:
    """A certificate without its issuer, with the extensions that strict verification requires."""
    start, end = validity
    usage = x509.KeyUsage(
        digital_signature=not is_authority,
        key_cert_sign=is_authority,
        crl_sign=is_authority,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )
    return (
        x509.CertificateBuilder()
        .subject_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(start)
        .not_valid_after(end)
        .add_extension(x509.BasicConstraints(ca=is_authority, path_length=None), critical=True)
        .add_extension(usage, critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def _sign(draft: x509.CertificateBuilder, issuer: x509.Name, issuer_key: ec.EllipticCurvePrivateKey) -> str:
    key_identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key())
    certificate = draft.issuer_name(issuer).add_extension(key_identifier, critical=False).sign(issuer_key, SHA256())
    return certificate.public_bytes(Encoding.PEM).decode()


def _name(common_name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, common_name)])


def _alternative_name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ip_address(host))
    except ValueError:
        return x509.DNSName(host)


def _new_key() -> ec.EllipticCurvePrivateKey:
    return ec.generate_private_key(ec.SECP256R1())


def _key_text(key: ec.EllipticCurvePrivateKey) -> str:
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()


def _read_key(pem: str) -> ec.EllipticCurvePrivateKey:
    key = load_pem_private_key(pem.encode(), password=None)
    assert isinstance(key, ec.EllipticCurvePrivateKey), "only this module makes the keys"
    return key


def _read_certificate(pem: str) -> x509.Certificate:
    return x509.load_pem_x509_certificate(pem.encode())
