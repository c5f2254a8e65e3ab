"""The sample exports, each with its source and the arguments of its import."""

from pathlib import Path

EXPORTS = Path(__file__).parent / "exports"

CASES = {
    "alidns": ("alidns", ["alidns-records-1.json", "alidns-records-2.json", "alidns-weights.json"]),
    "alidns-gtm": ("alidns", ["alidns-gtm.json", "--nameserver", "ns1.example.net"]),
    "dnspod": ("dnspod", ["dnspod-records.json", "dnspod-lines.json", "--zone", "example.com"]),
    "route53": ("route53", ["route53-records.json", "route53-checks.json"]),
    "octodns": ("octodns", ["example.com.yaml"]),
    "f5": ("f5", ["bigip_gtm.conf", "--zone", "example.com", "--nameserver", "ns1.example.net"]),
}
