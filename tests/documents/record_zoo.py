"""A zone with records of every type."""

from __future__ import annotations

ZOO = {
    "A": "192.0.2.1",
    "AAAA": "2001:db8::1",
    "AFSDB": "1 afs.example.com.",
    "CAA": '0 issue "ca.example.net"',
    "CDS": "60485 13 2 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a",
    "CNAME": "www.example.net.",
    "DNAME": "example.net.",
    "DS": "60485 13 2 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a",
    "HINFO": '"x86" "linux"',
    "HTTPS": '1 . alpn="h2,h3"',
    "LOC": "52 22 23.000 N 4 53 32.000 E -2.00m 0.00m 10000.00m 10.00m",
    "MX": "10 mail",
    "NAPTR": '100 10 "u" "sip+E2U" "!^.*$!sip:a@example.com!" .',
    "NS": "ns1.example.net.",
    "PTR": "host.example.net.",
    "RP": "admin.example.com. .",
    "SMIMEA": "3 1 1 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a",
    "SPF": '"v=spf1 -all"',
    "SRV": "0 5 443 www",
    "SSHFP": "4 2 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a",
    "SVCB": "0 svc.example.net.",
    "TLSA": "3 1 1 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a",
    "TXT": '"v=DKIM1; k=rsa" "second"',
    "TYPE65280": "\\# 4 0a000001",
    "URI": '10 1 "https://www.example.com/"',
}
