"""Zone files as other servers and registrars export them: unmodified, with a warning for what only those understand."""

import pytest

from tests.support.given import records as record_set
from tests.support.given import zone
from trunkline.documents.config import Config
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.zone_file import read_zone_file
from trunkline.errors import DocumentError
from trunkline.snapshot.zone import compile_zone

CLOUDFLARE = """\
;;
;; Domain:     example.com.
;; Exported:   2026-06-01 10:00:00
;;
;; SOA Record
example.com	3600	IN	SOA	ada.ns.example.net. dns.example.net. 2051010101 10000 2400 604800 3600

;; NS Records
example.com.	86400	IN	NS	ada.ns.example.net.

;; A Records
www.example.com.	1	IN	A	192.0.2.1 ; cf_tags=cf-proxied:true

;; TXT Records
example.com.	1	IN	TXT	"v=spf1 mx -all"
"""

WINDOWS = """\
;
;  Database file example.com.dns for example.com zone.
;      Zone version:  42
;

@                       IN  SOA dc1.example.com. hostmaster.example.com. (
                        42           ; serial number
                        900          ; refresh
                        600          ; retry
                        86400        ; expire
                        3600       ) ; default TTL

;
;  Zone NS records
;

@                       NS	dc1.example.com.

;
;  Zone records
;

@                       0	WINS	( 192.0.2.10 )
@                       [AGE:3690000]	600	A	192.0.2.2
dc1                     A	192.0.2.2
pc07                    [AGE:3690017]	1200	A	192.0.2.7
                        [AGE:3690017]	1200	AAAA	2001:db8::7
_ldap._tcp              [AGE:3690000]	600	SRV	0 100 389	dc1.example.com.
"""

CPANEL = """\
; cPanel first:110.0.5 (update_time):1790000000 Cpanel::ZoneFile::VERSION:1.3 hostname:host.example.net latest:110.0.5
; Zone file for example.com
$TTL 14400
example.com.	86400	IN	SOA	ns1.example.net.	admin.example.net.	(
						2026060100 ;Serial Number
						3600 ;refresh
						1800 ;retry
						1209600 ;expire
						86400 ;minimum
	)
example.com.	86400	IN	NS	ns1.example.net.
example.com.	14400	IN	A	192.0.2.1
example.com.	14400	IN	MX	0	example.com.
mail	14400	IN	CNAME	example.com.
default._domainkey	14400	IN	TXT	"v=DKIM1; k=rsa; p=AAAA" BBBB\\;
"""

GODADDY = """\
; Domain: example.com
; Exported (y-m-d hh:mm:ss): 2026-06-01 10:00:00
$ORIGIN example.com.

; SOA Record
@	3600	 IN 	SOA	ns01.example.net.	dns.example.net. (
				2026060100
				28800
				7200
				604800
				3600
				)

; A Record
@	600	 IN 	A	192.0.2.1

; CNAME Record
www	3600	 IN 	CNAME	@

; NS Record
@	3600	 IN 	NS	ns01.example.net.
"""

ROUTE53 = """\
$ORIGIN example.com.
@	900	IN	SOA	ns-1.example.net. hostmaster.example.net. 1 7200 900 1209600 86400
@	172800	IN	NS	ns-1.example.net.
@	86400	AWS	ALIAS	A lb.example.net. Z0000000000000 false
www	300	IN	CNAME	lb.example.net.
*.dev	300	IN	A	192.0.2.1
"""

CLI53 = """\
$ORIGIN example.com.
@	172800	IN	NS	ns-1.example.net.
www	60	IN	A	192.0.2.1 ; AWS routing="FAILOVER" failover="PRIMARY" healthCheckId="1234" identifier="one"
www	60	IN	A	192.0.2.2 ; AWS routing="FAILOVER" failover="SECONDARY" identifier="two"
geo	60	IN	AAAA	2001:db8::1 ; AWS routing="GEOLOCATION" countryCode="DE" identifier="de"
note	60	IN	TXT	"; AWS routing=WEIGHTED is only text here"
"""

BIND = """\
; File written on Mon Jun  1 10:00:00 2026
; dig version 9.18
$ORIGIN .
$TTL 3600	; 1 hour
example.com		IN SOA	ns1.example.com. hostmaster.example.com. (
				7          ; serial
				7200       ; refresh (2 hours)
				900        ; retry (15 minutes)
				1209600    ; expire (2 weeks)
				300        ; minimum (5 minutes)
				)
			NS	ns1.example.com.
$ORIGIN example.com.
$TTL 60	; 1 minute
ns1			A	192.0.2.53
"""

EXPORTS = {
    "Cloudflare": (CLOUDFLARE, ["@ SOA 3600", "@ NS 86400", "www A 1", "@ TXT 1"], ["Cloudflare's proxy is on"]),
    "cli53": (
        CLI53,
        ["@ NS 172800", "www A 60", "geo AAAA 60", "note TXT 60"],
        ["the A records of www.example.com have Route 53's routing policy FAILOVER", "the AAAA records of geo"],
    ),
    "Windows": (
        WINDOWS,
        ["@ SOA 3600", "@ NS 3600", "@ A 600", "dc1 A 3600", "pc07 A 1200", "pc07 AAAA 1200", "_ldap._tcp SRV 600"],
        ["WINS is skipped"],
    ),
    "cPanel": (
        CPANEL,
        ["@ SOA 86400", "@ NS 86400", "@ A 14400", "@ MX 14400", "mail CNAME 14400", "default._domainkey TXT 14400"],
        [],
    ),
    "GoDaddy": (GODADDY, ["@ SOA 3600", "@ A 600", "www CNAME 3600", "@ NS 3600"], []),
    "Route 53": (
        ROUTE53,
        ["@ SOA 900", "@ NS 172800", "@ ALIAS 86400", "www CNAME 300", "*.dev A 300"],
        ["the alias of example.com becomes an ALIAS record, which also answers AAAA"],
    ),
    "BIND": (BIND, ["@ SOA 3600", "@ NS 3600", "ns1 A 60"], []),
}
"""Text, the record sets with their TTLs, and how the warnings begin."""


@pytest.mark.parametrize("program", EXPORTS)
def test_exports_of_other_servers_are_read_unmodified(program: str) -> None:
    text, records, warnings = EXPORTS[program]
    zone_file = read_zone_file(text, "example.com", "db")
    names = [record.name.removesuffix("example.com.").removesuffix(".") or "@" for record in zone_file.zone.records]
    sets = [f"{name} {record.type} {record.ttl}" for name, record in zip(names, zone_file.zone.records, strict=True)]
    assert sets == records
    assert [
        warning.message[: len(start)] for warning, start in zip(zone_file.warnings, warnings, strict=True)
    ] == warnings
    assert zone_file.zone.contents.problems == ()
    assert warn(Config.of([zone_file.zone])) == []


NOTATIONS = {
    "GoDaddy: @ in a longer name": (
        "_sip._tls.@ 60 SRV 1 1 1 sip.@\nsip A 192.0.2.1",
        {"_sip._tls SRV": "1 1 1 sip.example.com.", "sip A": "192.0.2.1"},
        ["_sip._tls.@ is read as _sip._tls", "sip.@ is read as sip"],
    ),
    "@ before the zone": ("@.example.com. 60 A 192.0.2.1", {" A": "192.0.2.1"}, ["@.example.com. is read as example"]),
    "an origin without its final dot": (
        "$ORIGIN example.com\na 60 A 192.0.2.1\n$ORIGIN sub.example.com\nb 60 A 192.0.2.2",
        {"a A": "192.0.2.1", "b.sub A": "192.0.2.2"},
        ["the origin example.com has no final dot", "the origin sub.example.com has no final dot"],
    ),
    "a relative origin": ("$ORIGIN sub\na 60 A 192.0.2.1", {"a.sub A": "192.0.2.1"}, []),
    "an origin below the root": ("$ORIGIN .\n$ORIGIN example.com\na 60 A 192.0.2.1", {"a A": "192.0.2.1"}, []),
    "an escaped @ is part of a label": (r"a.\@ 60 A 192.0.2.1", {r"a.\@ A": "192.0.2.1"}, []),
    "octal text": (r'a 60 TXT "caf\303\251 \041" "\\303"', {"a TXT": r'"café !" "\\303"'}, ["read as café,"]),
    "octal text in Latin-1": (r'a 60 TXT "caf\351"', {"a TXT": r'"caf\233"'}, ["read as café,"]),
    "octal names": (
        "\\052.a 60 A 192.0.2.1\n\\344\\270\\255 60 A 192.0.2.2",
        {"*.a A": "192.0.2.1", r"\228\184\173 A": "192.0.2.2"},
        ["read as *.a,"],
    ),
    "an octal @ in a name": (r"a\100b 60 A 192.0.2.1", {r"a\@b A": "192.0.2.1"}, [r"read as a@b,"]),
    "decimal escapes": (
        r"a\046b 60 TXT \065\255 \052",
        {r"a\.b TXT": r'"A\255" "4"'},
        ["the 2 unquoted words"],
    ),
    "a decimal escape beside octal ones": (r"\052.a 60 TXT \195\169", {"4.a TXT": '"é"'}, []),
}
"""Records, what they are read as, and how the warnings begin."""


@pytest.mark.parametrize("case", NOTATIONS)
def test_notations_of_one_server_are_read_as_it_means_them(case: str) -> None:
    text, records, warnings = NOTATIONS[case]
    zone_file = read_zone_file(f"@ 60 NS ns.example.net.\n{text}", "example.com", "db")
    sets = {f"{record.name} {record.type}": " ".join(record.data) for record in zone_file.zone.records[1:]}
    assert sets == {f"{name.replace(' ', '.example.com. ', 1).lstrip('.')}": data for name, data in records.items()}
    assert [
        warning.message[: len(start)] for warning, start in zip(zone_file.warnings, warnings, strict=True)
    ] == warnings


@pytest.mark.parametrize(
    "type_",
    ["AWS ALIAS MX", "AZURE ALIAS A", "FORWORD_URL", "FORWARD_URL", "URL", "REDIRECT", "FRAME", "WEBFWD", "LUA",
     "PROXY", "显性URL", "POOL", "GEO-2", "FWD", "PullZone", "NETLIFYv6"],
)  # fmt: skip
def test_entries_that_only_the_exporting_server_understands_stop_no_others(type_: str) -> None:
    text = f"@ 60 NS ns.example.net.\nold 60 IN {type_} http://www.example.net/\nwww 60 A 192.0.2.1"
    zone_file = read_zone_file(text, "example.com", "db")
    assert [record.type for record in zone_file.zone.records] == ["NS", "A"]
    (warning,) = zone_file.warnings
    assert (warning.place, bool(warning.remedy)) == ("db:2", True)
    assert "so old.example.com gets no answer from this entry" in warning.message


@pytest.mark.parametrize(
    "entry",
    ["LUA A \"ifportup(443, {'192.0.2.1'})\"", "DYNA geoip!web", "60 dync geoip!web", "600/30 IN DYNA multifo!web"],
)
def test_steering_entries_of_other_servers_point_to_access_domains(entry: str) -> None:
    (warning,) = read_zone_file(f"@ 60 NS ns.example.net.\nwww {entry}", "example.com", "db").warnings
    assert "www.example.com gets no answer" in warning.message
    assert warning.remedy.startswith("write an access domain")


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("AA", "A"),
        ("CNMAE", "CNAME"),
        ("CNAM", "CNAME"),
        ("TEXT", "TXT"),
        ("SVR", "SRV"),
        ("MXX", "MX"),
        ("PRT", "PTR"),
    ],
)
def test_a_mistyped_type_is_refused(typed: str, meant: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_zone_file(f"@ 60 NS ns.example.net.\nwww 60 IN {typed} x", "example.com", "db")
    (problem,) = refused.value.problems
    assert str(problem) == f"db:2: unknown record type '{typed}' (did you mean {meant}?)"


def test_name_servers_of_the_zones_name_without_a_final_dot_are_refused_with_their_line() -> None:
    with pytest.raises(DocumentError, match=r"db:2: example\.com has no final dot, so these NS records"):
        read_zone_file("$TTL 60\nexample.com NS ns.example.net.\n", "example.com", "db")


def test_the_origin_of_an_included_file_may_lack_its_final_dot() -> None:
    text = "@ 60 NS ns.example.net.\n$INCLUDE hosts lab.example.com\n"
    zone_file = read_zone_file(text, "example.com", "db", lambda name: (name, "a 60 A 192.0.2.1"))
    assert (zone_file.zone.records[1].name, zone_file.warnings[0].place) == ("a.lab.example.com.", "db:2")


def test_yaml_has_the_zones_name_for_an_at_sign_in_a_longer_name_too() -> None:
    common = [record_set("ns1", "A", "192.0.2.53"), record_set("note", "TXT", "write to a.@")]
    before = zone("example.com", *common)
    written = zone("example.com", *common, record_set("_autodiscover._tcp.@", "SRV", "0 0 443 ns1.@"))
    meant = zone("example.com", *common, record_set("_autodiscover._tcp", "SRV", "0 0 443 ns1"))
    assert compile_zone(written, 1) == compile_zone(meant, 1)
    assert compile_zone(written, 1, known=(before, compile_zone(before, 1))) == compile_zone(meant, 1)
    assert [(warning.field, warning.message.partition(",")[0]) for warning in warn(Config.of([written]))] == [
        ("records.3.name", "_autodiscover._tcp.@ is read as _autodiscover._tcp"),
        ("records.3.data.0", "0 0 443 ns1.@ is read as 0 0 443 ns1"),
    ]


def test_cnames_with_a_routing_policy_are_refused_with_the_way_to_keep_it() -> None:
    routed = [f'w 60 CNAME {host}.example.net. ; AWS routing="WEIGHTED" weight=1' for host in "ab"]
    with pytest.raises(DocumentError, match=r"db:3: w\.example\.com has several CNAMEs.*trunkline import route53"):
        read_zone_file("\n".join(["@ 60 NS ns.example.net.", *routed]), "example.com", "db")
