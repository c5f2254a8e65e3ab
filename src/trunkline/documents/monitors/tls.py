"""The settings that all monitors with TLS share: the server's name, the trusted CAs, and a client certificate."""

from collections.abc import Mapping
from typing import Annotated, Any, Self

from pydantic import AfterValidator, Field, model_validator
lazy from cryptography import x509
lazy from cryptography.exceptions import UnsupportedAlgorithm
lazy from cryptography.hazmat.primitives.serialization import load_pem_private_key

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.host import server_name
from trunkline.documents.monitors.monitor import GUARDED_FIELDS, PortMonitor
from trunkline.documents.monitors.requests import TlsOptions
from trunkline.documents.reading.secrecy import HARMLESS, HIDDEN, SECRET
from trunkline.reasons.reason import Reason

TLS_FIELDS = ("tls_name", "ca_certificate", "client_certificate", "client_key")

MAX_PEM_LENGTH = 65_536


def _refuse_private_key(text: str) -> str:
    """Refuses a private key in a field for certificates, because viewers can read such fields."""
    if "PRIVATE KEY-----" in text:
        raise ValueError(Reason("key_among_certificates"))
    return text


Certificates = Annotated[str, Field(min_length=1, max_length=MAX_PEM_LENGTH), AfterValidator(_refuse_private_key)]
ServerName = Annotated[str, Field(max_length=500), AfterValidator(server_name)]


def must_verify(fields: Mapping[str, Any]) -> bool:
    """Whether a monitor with these fields sends credentials over TLS, so that `verify` is true unless it is stated.

    The key of a client certificate is never sent, and monitors of databases always verify by default.
    """
    if not (fields.get("protocol") == "https" or fields.get("tls")):
        return False
    sent = (fields.keys() & GUARDED_FIELDS.keys()) - {"client_key", "password"}
    has_secret = any(HIDDEN in str(GUARDED_FIELDS[name].redact(fields[name])) for name in sent)
    return has_secret or bool(fields.get("header_env"))


class TlsMonitor(PortMonitor):
    """A monitor that can use TLS."""

    verify: bool = Field(
        False,
        description="fail if the TLS certificate is not trusted or is for another name. The default is true if the "
        "monitor sends credentials",
    )
    tls_name: Annotated[ServerName | None, HARMLESS] = Field(
        None,
        description="the name that is sent in the TLS handshake (SNI) and verified; default: the host, or else the "
        "endpoint",
    )
    ca_certificate: Annotated[Certificates | None, HARMLESS] = Field(
        None, description="with verify: the certificates of the only trusted CAs, in PEM; default: the system's"
    )
    client_certificate: Annotated[Certificates | None, HARMLESS] = Field(
        None, description="the certificate that the check presents, followed by intermediate ones, in PEM"
    )
    client_key: Annotated[str | None, SECRET] = Field(
        None,
        min_length=1,
        max_length=MAX_PEM_LENGTH,
        repr=False,
        description="the private key of client_certificate, in PEM and without a password; always shown as (hidden)",
    )

    def without_defaults(self) -> dict[str, Any]:
        """See Part.without_defaults."""
        data = super().without_defaults()
        if must_verify(vars(self)):
            data["verify"] = self.verify
        return data

    def tls_options(self, *, sni: bool = True) -> TlsOptions:
        """The options for a connection with these settings."""
        return TlsOptions(
            sni=sni,
            verify=self.verify,
            read_expiry=True,
            name=self.tls_name,
            ca_certificate=self.ca_certificate,
            client_certificate=self.client_certificate,
            client_key=self.client_key,
        )

    def refuse_tls_settings(self) -> None:
        """Raises ValueError if any TLS setting is used. Monitors call this when their TLS is switched off."""
        if self.verify:
            raise ValueError(Reason("verify_needs_tls"))
        for field in TLS_FIELDS:
            if getattr(self, field):
                raise ValueError(Reason("setting_needs", field=field, other="tls: true"))

    def problems(self) -> FieldProblems:
        """See Monitor.problems."""
        yield from super().problems()
        if self.ca_certificate and not first_public_key(self.ca_certificate):
            yield FieldProblem("ca_certificate", Reason("not_pem_certificate"))
        if self.client_certificate and self.client_key:
            yield from _client_problems(self.client_certificate, self.client_key)

    @model_validator(mode="after")
    def _credentials_need_verified_server(self) -> Self:
        if "verify" not in self.model_fields_set and must_verify(vars(self)):
            self.__dict__["verify"] = True
        return self

    @model_validator(mode="after")
    def _settings_are_complete(self) -> Self:
        if self.ca_certificate and not self.verify:
            raise ValueError(Reason("setting_needs", field="ca_certificate", other="verify: true"))
        if self.client_certificate and not self.client_key:
            raise ValueError(Reason("setting_needs", field="client_certificate", other="client_key"))
        if self.client_key and not self.client_certificate:
            raise ValueError(Reason("setting_needs", field="client_key", other="client_certificate"))
        return self


def _client_problems(certificates: str, key: str) -> FieldProblems:
    """Problems if the client certificate or its key cannot be read, or if they do not belong together. If the key is a
    placeholder, it is checked later, when the stored key has replaced it."""
    certified_key = first_public_key(certificates)
    if not certified_key:
        yield FieldProblem("client_certificate", Reason("not_pem_certificate"))
    if key == HIDDEN:
        return
    try:
        # Testing the primes of an RSA key can take seconds, so that test is skipped.
        private_key = load_pem_private_key(key.encode(), password=None, unsafe_skip_rsa_key_validation=True)
    except TypeError:
        yield FieldProblem("client_key", Reason("key_has_password"))
    except ValueError, UnsupportedAlgorithm:
        yield FieldProblem("client_key", Reason("not_pem_key"))
    else:
        if certified_key and private_key.public_key() != certified_key:
            yield FieldProblem("client_key", Reason("key_of_other_certificate"))


def first_public_key(certificates: str) -> object | None:
    """The public key of the first certificate; None unless all certificates can be read."""
    try:
        return x509.load_pem_x509_certificates(certificates.encode())[0].public_key()
    except ValueError, UnsupportedAlgorithm, x509.InvalidVersion:
        return None


def validities(certificates: str | None) -> list[tuple[float, float]]:
    """From when and until when each certificate is valid, in seconds since the epoch; empty unless all can be read."""
    if not (certificates and first_public_key(certificates)):
        return []
    chain = x509.load_pem_x509_certificates(certificates.encode())
    return [(member.not_valid_before_utc.timestamp(), member.not_valid_after_utc.timestamp()) for member in chain]


def excludes_clients(certificates: str | None) -> bool:
    """Whether the first certificate lists its purposes, and lacks clientAuth (RFC 5280 section 4.2.1.12)."""
    if not (certificates and first_public_key(certificates)):
        return False
    certificate = x509.load_pem_x509_certificates(certificates.encode())[0]
    try:
        purposes = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except ValueError, x509.ExtensionNotFound, x509.DuplicateExtension, x509.UnsupportedGeneralNameType:
        return False
    return x509.OID_CLIENT_AUTH not in purposes
