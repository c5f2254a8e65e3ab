"""Converts the entries of a zone file to record sets, by the same rules as BIND."""

import re
import reprlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from itertools import product, starmap
from operator import attrgetter

import dns.exception
import dns.name
import dns.rdata
import dns.rdatatype
from dns.rdataclass import IN
from dns.rdatatype import RdataType

from trunkline.documents.field_problem import first_problems
from trunkline.documents.reading.decode import SURROGATE, refuse_zero_bytes, undecoded_problem
from trunkline.documents.reading.text_length import MAX_BODY, byte_count
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones import lexer, plain
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.record_data import data_text, invalid_data, is_text_type, text_record
from trunkline.documents.zones.record_head import UnsupportedRecord, is_record, read_head, read_ttl
from trunkline.documents.zones.zone import RecordSet, compact_record_set
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.reason import text as plain_text

MAX_RECORDS = 1_000_000
"""The maximum number of records in one zone. A single $GENERATE could create billions."""

MAX_INCLUDES = 100
"""The maximum number of $INCLUDE directives that are followed. It stops files that include each other."""

MAX_PROBLEMS = 20
"""Reading stops after this many invalid records, which are reported together."""

MAX_WARNINGS = 100
"""The maximum number of warnings that are listed. A file may contain thousands of records of another zone."""


_EXPANSION = re.compile(r"\$(?:GENERATE|INCLUDE)", re.IGNORECASE)

_COMMENT = re.compile(r'("(?:[^"\\\n]|\\.)*+"?|\\.)|;.*')
"""Matches a comment. A quoted text or an escape, in which `;` begins none, is matched as group 1."""

_COMMENT_IN_TEXT = re.compile(r"(?:[^;\uff1b\\]|\\.)*(?<=\S)[;\uff1b]")
"""Matches a line in which a comment begins directly after a word, as in `TXT v=DKIM1; k=rsa`."""

_ROUTE_53_ROUTING = re.compile(r'\bAWS\b.*?\brouting="?(\w{1,30})')
"""Matches the comment that cli53 writes after a record with a routing policy: `; AWS routing="FAILOVER" …`."""

_CLOUDFLARE_PROXY = "cf-proxied:true"
"""Cloudflare's mark in the comment of a proxied record: clients get Cloudflare's addresses, not the record's data."""


class _PartialSet:
    """The records of a set that were read so far, without duplicates."""

    __slots__ = ("location", "name", "texts", "ttl")

    def __init__(self, name: str, location: str) -> None:
        self.name = name
        self.location = location
        self.ttl = 0
        self.texts: dict[str, None] = {}

    def finished(self, type_: RdataType) -> RecordSet:
        return compact_record_set(self.name, _type_name(type_), self.ttl, tuple(map(str.strip, self.texts)))


_type_name = cache(attrgetter("name"))


def _key(name: dns.name.Name, type_: RdataType) -> tuple[str, RdataType]:
    """Identifies a record set. Texts are hashed and compared much faster than dnspython's names."""
    return plain.name_text(name).lower(), type_


@dataclass(slots=True)
class _FileState:
    """State that an included file cannot change for the file that includes it."""

    origin: dns.name.Name
    owner: dns.name.Name
    ttls: dict[RdataType, int]


class ZoneReader:
    """Reads the record sets of `zone` from a file and the files that it includes."""

    def __init__(self, zone: dns.name.Name, include: Callable[[str], tuple[str, str]]) -> None:
        self._warnings: list[Problem] = []
        self._zone = zone
        self._include = include
        self._includes = 0
        self._state = _FileState(zone, zone, {})
        self._default_ttl: int | None = None
        self._last_ttl: int | None = None
        self._sets: dict[tuple[str, RdataType], _PartialSet] = {}
        """By `_key`."""
        self._count = 0
        self._expanded_bytes = 0
        self._location = ""
        self._last_line = ""
        self._other_zone: Problem | None = None
        self._skipped: set[str] = set()
        self._problems: list[Problem] = []
        self._aliased_types: dict[dns.name.Name, set[str]] = {}
        """For each name with a Route 53 alias, the record types (A, AAAA) for which the file has an alias."""

    def read(self, text: str, file: str) -> None:
        """Reads a whole file; raises DocumentError with file and line of each problem."""
        self._read(text, file)
        if self._other_zone and _key(self._zone, RdataType.NS) not in self._sets:
            raise DocumentError([self._other_zone])
        if self._problems:
            raise DocumentError(self._problems)
        self._refuse_doubled_apex()
        self._warn_of_added_types()

    def _warn_of_added_types(self) -> None:
        """Warns if Route 53 had an alias for only one of A and AAAA, because an ALIAS record answers both types."""
        for name, types in self._aliased_types.items():
            for type_ in {"A", "AAAA"} - types:
                if _key(name, RdataType[type_]) not in self._sets:
                    reason = Reason("alias_adds_type", name=to_text(name), type=type_, remedy=Reason("import_route53"))
                    self._warnings.append(Problem(self._sets[_key(name, ALIAS)].location, "", reason))

    def _refuse_doubled_apex(self) -> None:
        """Raises DocumentError if the NS records are meant for the apex, but their name lacks the final dot. The error
        has the line number of these records."""
        name_servers = self._sets.get(_key(self._doubled_apex, RdataType.NS))
        if name_servers and _key(self._zone, RdataType.NS) not in self._sets:
            zone = to_text(self._zone)
            reason = Reason("apex_without_dot", zone=zone)
            raise DocumentError([Problem(name_servers.location, "", reason)])

    def record_sets(self) -> tuple[RecordSet, ...]:
        """The record sets in the order of their first records."""
        return tuple(partial_set.finished(type_) for (_, type_), partial_set in self._sets.items())

    def sets_of_name_servers(self) -> list[RecordSet]:
        """The record sets that lead to the addresses of the zone's name servers, apart from wildcards."""
        name_servers = self._sets.get(_key(self._zone, RdataType.NS))
        names = {self._zone}
        for name in map(dns.name.from_text, name_servers.texts if name_servers else ()):
            names.update(dns.name.Name(name.labels[depth:]) for depth in range(len(name)))
        keys = starmap(_key, product(names, {type_ for _, type_ in self._sets}))
        return [self._sets[name, type_].finished(type_) for name, type_ in keys if (name, type_) in self._sets]

    def warnings(self) -> tuple[Problem, ...]:
        """The first MAX_WARNINGS warnings. If there are more, a last warning says how many were left out."""
        warnings = self._warnings[:MAX_WARNINGS]
        left_out = len(self._warnings) - MAX_WARNINGS
        if left_out > 0:
            warnings.append(Problem(self._location, "", Reason("more_warnings", count=left_out)))
        return tuple(warnings)

    def locations(self) -> tuple[str, ...]:
        """File and line of each record set."""
        return tuple(partial_set.location for partial_set in self._sets.values())

    def _limit_size(self, text: str, file: str) -> None:
        """Refuses too much before it is parsed, which would take a minute. Skipped records count too."""
        self._add_bytes(byte_count(text), self._location or file)
        is_alone = not self._includes and not _EXPANSION.search(text)
        if is_alone and text.count("\n") < MAX_RECORDS:
            return
        try:
            for line, records, generated_bytes in lexer.entry_sizes(text, MAX_PROBLEMS):
                self._count += records
                if self._count > MAX_RECORDS:
                    raise self._too_large(f"{file}:{line}", Reason("too_many_records", limit=MAX_RECORDS))
                if generated_bytes:
                    self._add_bytes(generated_bytes, f"{file}:{line}")
        except lexer.EntryTooLong as error:
            raise DocumentError([Problem(f"{file}:{error.line}", "", reason_of(error))]) from None

    def _add_bytes(self, count: int, location: str) -> None:
        self._expanded_bytes += count
        if self._expanded_bytes > MAX_BODY:
            raise self._too_large(location, Reason("expands_too_far", limit=MAX_BODY >> 20))

    def _too_large(self, location: str, reason: Reason) -> DocumentError:
        remedy = Reason("split_zone", zone=to_text(self._zone))
        return DocumentError([Problem(location, "", reason.with_remedy(remedy))])

    def _read(self, text: str, file: str) -> None:
        refuse_zero_bytes(text, file)
        self._limit_size(text, file)
        text, octal = lexer.to_decimal_escapes(text)
        if octal:
            self._location = f"{file}:{octal.line}"
            self._warn(Reason("octal_escapes", name=octal.word))
        if SURROGATE.search(text) and (problem := undecoded_problem(_COMMENT.sub(r"\1", text), file)):
            raise DocumentError([problem])

        def note(error: lexer.LexerError) -> None:
            self._add_problem(Problem(f"{file}:{error.line}", "", reason_of(error)))

        try:
            for entry in lexer.read_entries(text, skip=note):
                self._location = f"{file}:{entry.line}"
                self._last_line = entry.last_line
                self._read_entry(entry)
        except lexer.EntryTooLong as error:
            raise DocumentError([Problem(f"{file}:{error.line}", "", reason_of(error))]) from None
        except lexer.LexerError as error:
            note(error)

    def _add_problem(self, problem: Problem) -> None:
        self._problems.append(problem)
        if len(self._problems) > MAX_PROBLEMS:
            raise DocumentError(first_problems(self._problems, MAX_PROBLEMS)) from None

    def _read_entry(self, entry: lexer.Entry) -> None:
        words = entry.words
        try:
            if words[0].startswith("$") and not entry.indented:
                self._read_directive(words)
            elif entry.indented:
                self._read_record(self._state.owner, words, self._state.ttls)
            else:
                owner = self._name(words[0])
                # As in BIND, an owner in another spelling, such as in upper case, starts a new run of records and TTLs.
                if owner.labels != self._state.owner.labels:
                    self._state = _FileState(self._state.origin, owner, ttls={})
                self._read_record(owner, words[1:], self._state.ttls)
        except (dns.exception.DNSException, ValueError) as error:
            self._add_problem(Problem(self._location, "", _reason(error, entry)))

    def _read_directive(self, words: list[str]) -> None:
        name = words[0].upper()
        values = [word.strip('"') for word in words[1:]]
        match name, values:
            case "$TTL", [ttl]:
                self._default_ttl = self._limited(read_ttl(ttl))
            case "$ORIGIN", [origin]:
                self._state = replace(self._state, origin=self._origin(origin))
            case "$INCLUDE", [file]:
                self._read_included(file, self._state.origin)
            case "$INCLUDE", [file, origin]:
                self._read_included(file, self._origin(origin))
            case "$GENERATE", _:
                for owner, *record_words in lexer.generated_words(words[1:]):
                    self._read_record(self._name(owner), record_words, ttls={})
            case "$DATE", [_]:
                pass  # BIND writes it to cache dumps
            case (("$TTL" | "$ORIGIN" | "$INCLUDE" | "$DATE"), _):
                raise ValueError(Reason("directive_values", name=name, count=len(values)))
            case _:
                raise ValueError(Reason("unknown_directive", given=words[0]))

    def _read_included(self, file: str, origin: dns.name.Name) -> None:
        self._includes += 1
        if self._includes > MAX_INCLUDES:
            raise ValueError(Reason("too_many_includes", limit=MAX_INCLUDES))
        name, text = self._include(file)
        state = self._state
        location = self._location
        self._state = _FileState(origin, state.owner, ttls={})
        self._read(text, name)
        self._state = state
        self._location = location

    def _read_record(self, owner: dns.name.Name, words: Sequence[str], ttls: dict[RdataType, int]) -> None:
        """Reads one record. `ttls` has the TTLs of the preceding records with the same owner, by type: the first TTL
        applies to the whole set."""
        try:
            head = read_head(words)
        except UnsupportedRecord as error:
            self._skip(f"{to_text(owner)} {error.type}", error.warning(to_text(owner)))
            return
        type_ = head.type
        data = head.data
        is_soa = type_ == RdataType.SOA
        if is_soa and owner in (self._doubled_apex, dns.name.root):
            owner = self._zone  # Cloudflare exports the SOA's name without the final dot, or formerly as the root
        if is_soa and owner != self._zone:
            self._note_other_zone(owner)
        if not plain.is_in_zone(owner, self._zone):
            if head.ttl is not None:
                self._last_ttl = self._limited(head.ttl)
            reason = Reason("outside_zone_skipped", name=to_text(owner), zone=to_text(self._zone))
            self._skip(to_text(owner), reason)
            return
        rdata = self._data(type_, data)
        if head.aliased_type:
            if self._has_several_targets(owner, rdata):
                reason = Reason("routed_alias_skipped", name=to_text(owner), remedy=Reason("import_route53"))
                self._skip(f"aliases of {to_text(owner)}", reason)
                return
            self._aliased_types.setdefault(owner, set()).add(head.aliased_type)
        self._warn_of_lost_settings(owner, type_)
        ttl = ttls.setdefault(type_, self._ttl(head.ttl, rdata))
        self._last_ttl = ttl
        self._add(owner, ttl, rdata)

    def _has_several_targets(self, owner: dns.name.Name, rdata: dns.rdata.Rdata) -> bool:
        """Whether a Route 53 alias has a routing policy, or its target differs from that of an earlier alias with the
        same name."""
        earlier = self._sets.get(_key(owner, ALIAS))
        has_other_target = earlier is not None and data_text(rdata) not in earlier.texts
        return has_other_target or bool(_ROUTE_53_ROUTING.search(lexer.comment_in(self._last_line)))

    def _warn_of_lost_settings(self, owner: dns.name.Name, type_: RdataType) -> None:
        """Warns about routing or proxy settings that are lost, because the provider exports them only as a comment."""
        if ";" not in self._last_line:
            return
        comment = lexer.comment_in(self._last_line)
        if routing := _ROUTE_53_ROUTING.search(comment):
            reason = Reason("routing_in_comment", name=to_text(owner), type=type_.name, routing=routing[1].upper())
            reason = reason.with_remedy(Reason("import_route53"))
            if type_ == RdataType.CNAME and _key(owner, type_) in self._sets:
                raise ValueError(Reason("routed_cnames", name=to_text(owner), remedy=Reason("import_route53")))
        elif _CLOUDFLARE_PROXY in comment:
            reason = Reason("proxy_in_comment", name=to_text(owner), type=type_.name)
        else:
            return
        self._skip(f"comment of {to_text(owner)} {type_.name}", reason)

    def _note_other_zone(self, apex: dns.name.Name) -> None:
        """Notes a SOA record of another zone. It becomes an error if the file has no NS records for this zone."""
        name = to_text(apex.relativize(self._zone))  # without a final dot the name was read as one below the zone
        if "." in name and self._other_zone is None:
            reason = Reason("file_of_other_zone", name=name, zone=to_text(self._zone))
            self._other_zone = Problem(self._location, "", reason)

    def _data(self, type_: RdataType, words: Sequence[str]) -> dns.rdata.Rdata:
        if len(words) == 1 and (rdata := plain.read_data(type_, words[0], self._state.origin)):
            return rdata
        is_generic = words[:1] == ["\\#"]  # the notation for data of any type (RFC 3597)
        if is_text_type(type_) and not is_generic:
            has_quotes = '"' in "".join(words).replace('\\"', "")
            if not has_quotes:
                self._warn_of_unquoted(words)
            return text_record(type_, [string for word in words for string in _strings(word)])
        text = " ".join([word if word[0] == '"' else self._without_apex_label(word) for word in words])
        try:
            return dns.rdata.from_text(IN, type_, text, origin=self._state.origin, relativize=False)
        except Exception as error:  # dnspython also raises ValueError and others for some types
            raise ValueError(invalid_data(type_, text, error)) from None

    def _warn_of_unquoted(self, words: Sequence[str]) -> None:
        if words and _COMMENT_IN_TEXT.match(self._last_line):
            self._warn(Reason("text_ends_at_semicolon", given=words[-1]))
        elif len(words) > 1:
            reason = Reason("unquoted_words", count=len(words))
            is_generated = self._last_line.upper().startswith("$GENERATE")  # $GENERATE removes the quotes of its data
            self._skip(self._location, reason.with_remedy(Reason("quote_twice")) if is_generated else reason)

    def _ttl(self, own_ttl: int | None, rdata: dns.rdata.Rdata) -> int:
        """The record's own TTL, or else $TTL (RFC 2308), the previous record's TTL (RFC 1035), or the SOA minimum."""
        if own_ttl is not None:
            return self._limited(own_ttl)
        if self._default_ttl is not None:
            return self._default_ttl
        if self._last_ttl is not None:
            return self._last_ttl
        if rdata.rdtype != RdataType.SOA:
            self._default_ttl = 0  # report this only once
            raise ValueError(Reason("ttl_missing"))
        self._default_ttl = self._limited(rdata.minimum)  # type: ignore[attr-defined]
        return self._default_ttl

    def _limited(self, ttl: int) -> int:
        """The TTL, or 0 with a warning if it needs more than 31 bits (RFC 2181 section 8)."""
        if ttl < 1 << 31:
            return ttl
        self._warn(Reason("ttl_too_large", ttl=ttl))
        return 0

    def _add(self, name: dns.name.Name, ttl: int, rdata: dns.rdata.Rdata) -> None:
        text = plain.name_text(name)
        partial_set = self._sets.setdefault((text.lower(), rdata.rdtype), _PartialSet(text, self._location))
        partial_set.ttl = ttl
        partial_set.texts[data_text(rdata)] = None

    def _skip(self, subject: str, reason: Reason) -> None:
        """Warns only once for each `subject`, such as a name or a line, however many records it has."""
        if subject not in self._skipped:
            self._skipped.add(subject)
            self._warn(reason)

    def _warn(self, reason: Reason) -> None:
        self._warnings.append(Problem(self._location, "", reason))

    def _name(self, word: str) -> dns.name.Name:
        if name := plain.read_name(word, self._state.origin):
            return name
        word = self._without_apex_label(word)
        try:
            return dns.name.from_text(word.strip('"'), self._state.origin)
        except (dns.exception.DNSException, UnicodeError) as error:
            cause = plain_text(str(error))
            raise ValueError(Reason("not_a_domain_name", given=reprlib.repr(word), cause=cause)) from None

    def _origin(self, word: str) -> dns.name.Name:
        """The name after $ORIGIN or $INCLUDE. A relative name that ends with the zone's name is read as absolute, with
        a warning, because its final dot was probably forgotten."""
        literal = self._name(word)
        absolute = dns.name.from_text(lexer.without_apex_label(word).strip('"'))
        if absolute == literal or not absolute.is_subdomain(self._zone) or "@" in word:
            return literal
        self._warn(Reason("origin_without_dot", name=to_text(absolute), literal=to_text(literal)))
        return absolute

    def _without_apex_label(self, word: str) -> str:
        name = lexer.without_apex_label(word)
        if name != word:
            self._skip(word, Reason("apex_label", given=word, name=name))
        return name

    @property
    def _doubled_apex(self) -> dns.name.Name:
        """The zone's name read without its final dot: example.com.example.com. The zone itself if that is too long."""
        try:
            return self._zone.relativize(dns.name.root).concatenate(self._zone)
        except dns.name.NameTooLong:
            return self._zone


def _strings(word: str) -> list[str]:
    """The strings in a word, without quotes. As in BIND, `key="value"` gives two strings: `key=` and `value`."""
    if word[0] == '"':
        return [word[1:-1]]
    has_quoted_value = word.endswith('"') and not word.endswith('\\"')
    return word[:-1].split('"', 1) if has_quoted_value else [word]


def _reason(error: Exception, entry: lexer.Entry) -> Reason:
    """The reason for the error. If the entry would be valid without its indentation, the remedy says so."""
    reason = reason_of(error)
    if entry.indented and reason.code == "unknown_record_type" and is_record(entry.words[1:]):
        return reason.with_remedy(Reason("remove_spaces", name=entry.words[0]))
    return reason
