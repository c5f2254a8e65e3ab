"""The values of octoDNS's record types, in the notation of zone files."""

import re
from collections.abc import Callable, Mapping

import dns.exception
import dns.name

from trunkline.importers.settings import Settings, Unusable

SINGLE_VALUE_TYPES = ("ALIAS", "CNAME", "DNAME")
HOST_TYPES = (*SINGLE_VALUE_TYPES, "NS", "PTR")
TEXT_TYPES = ("SPF", "TXT")
VERBATIM_TYPES = ("A", "AAAA", "OPENPGPKEY")

_NEEDS_ESCAPE = re.compile(r'["\\\x00-\x1f\x7f]')
_SERVICE_PARAMETER = re.compile(r"mandatory|alpn|no-default-alpn|port|ipv4hint|ech|ipv6hint|key[0-9]+")


def values_key(record: Settings, type: str) -> str:
    """The key of a record's data: `value` or `values`. If a record has both, octoDNS takes the one for its type."""
    preferred, other = ("value", "values") if type in SINGLE_VALUE_TYPES else ("values", "value")
    return other if other in record and preferred not in record else preferred


def read_values(record: Settings, type: str, *, escaped_semicolons: bool = True) -> list[str]:
    """The data of a record. Raises Unusable if a field is missing, or if octoDNS has no such type."""
    key = values_key(record, type)
    if type in VERBATIM_TYPES:
        return list(record.texts(key))
    if type in HOST_TYPES:
        return [host_name(value) for value in record.texts(key)]
    if type in TEXT_TYPES:
        texts = record.texts(key)
        return [_quoted(value if escaped_semicolons else value.replace(";", "\\;")) for value in texts]
    if type in _FORMATS:
        return [_FORMATS[type](value) for value in record.children(key)]
    if type == "URLFWD":
        raise Unusable("URL forwarding has no equivalent in DNS", "point the name to a web server that redirects")
    raise Unusable(f"octoDNS itself has no type {type}")


def host_name(text: str) -> str:
    """A domain name in lower-case ASCII. Like octoDNS it uses IDNA 2008, in which ß is not ss."""
    if "{" in text:
        raise Unusable(f"{text} is a template, which a processor of octoDNS fills in", "write the name itself")
    try:
        return ".".join(map(_ascii_label, text.lower().split(".")))
    except dns.exception.DNSException as error:
        raise Unusable(f"{text} is not a domain name: {error}") from None


def _ascii_label(label: str) -> str:
    return label if label.isascii() else dns.name.IDNA_2008_Practical.encode(label).decode()


def _quoted(value: str) -> str:
    """A text as one quoted string; trunkline splits a long one. As in octoDNS, strings in quotes are joined first."""
    if value.startswith('"'):
        value = value[1:-1]
    value = value.replace('" "', "").replace("\\;", ";")
    return f'"{_NEEDS_ESCAPE.sub(_escaped, value)}"'


def _escaped(match: re.Match[str]) -> str:
    character = match[0]
    return f"\\{character}" if character.isprintable() else f"\\{ord(character):03}"


def _numbers(value: Settings, *keys: str) -> str:
    return " ".join(str(value.number(key)) for key in keys)


def _caa(value: Settings) -> str:
    return f'{value.number("flags", 0)} {value.text("tag")} "{value.text("value")}"'


def _ds(value: Settings) -> str:
    if "public_key" in value or "flags" in value:  # the older names, which were those of DNSKEY by mistake
        return f"{_numbers(value, 'flags', 'protocol', 'algorithm')} {value.text('public_key')}"
    return f"{_numbers(value, 'key_tag', 'algorithm', 'digest_type')} {value.text('digest')}"


def _loc(value: Settings) -> str:
    fields = []
    for axis in ("lat", "long"):
        fields += [_numbers(value, f"{axis}_degrees", f"{axis}_minutes"), value.text(f"{axis}_seconds")]
        fields.append(value.text(f"{axis}_direction").upper())
    fields += [f"{value.text(key)}m" for key in ("altitude", "size", "precision_horz", "precision_vert")]
    return " ".join(fields)


def _mx(value: Settings) -> str:
    preference = value.number(_present_key(value, "preference", older="priority"))
    exchange = value.text(_present_key(value, "exchange", older="value"))
    return f"{preference} {host_name(exchange)}"


def _present_key(value: Settings, key: str, older: str) -> str:
    value.skip(older)  # octoDNS uses the older key only if the newer one is missing
    return older if older in value and key not in value else key


def _naptr(value: Settings) -> str:
    strings = value.text("flags", "").upper(), value.text("service", ""), value.text("regexp", "")
    quoted = " ".join(f'"{string}"' for string in strings)
    return f"{_numbers(value, 'order', 'preference')} {quoted} {value.text('replacement')}"


def _srv(value: Settings) -> str:
    return f"{_numbers(value, 'priority', 'weight', 'port')} {host_name(value.text('target'))}"


def _sshfp(value: Settings) -> str:
    return f"{_numbers(value, 'algorithm', 'fingerprint_type')} {value.text('fingerprint')}"


def _svcb(value: Settings) -> str:
    fields = [_numbers(value, "svcpriority"), host_name(value.text("targetname"))]
    parameters = value.child("svcparams")
    for key in filter(_SERVICE_PARAMETER.fullmatch, parameters.keys()):
        texts = parameters.texts(key)
        fields.append(f"{key}={','.join(texts)}" if texts else key)
    return " ".join(fields)


def _tlsa(value: Settings) -> str:
    numbers = [str(value.number(key, 0)) for key in ("certificate_usage", "selector", "matching_type")]
    return " ".join([*numbers, value.text("certificate_association_data")])


def _uri(value: Settings) -> str:
    return f'{_numbers(value, "priority", "weight")} "{value.text("target").lower()}"'  # lower case, as in octoDNS


_FORMATS: Mapping[str, Callable[[Settings], str]] = {
    "CAA": _caa,
    "DS": _ds,
    "HTTPS": _svcb,
    "LOC": _loc,
    "MX": _mx,
    "NAPTR": _naptr,
    "SRV": _srv,
    "SSHFP": _sshfp,
    "SVCB": _svcb,
    "TLSA": _tlsa,
    "URI": _uri,
}
