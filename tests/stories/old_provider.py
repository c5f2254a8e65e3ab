"""A small name server that plays the former provider: it answers from the export itself, by line and weight."""

import json
import random
import socketserver
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import dns.edns
import dns.message
import dns.rcode
import dns.rrset

from trunkline.lines.embedded import with_provinces

Changes = Mapping[tuple[str, str, str], list[str]]
"""Other data for a name, type and line, as if the export were wrong there."""


class OldProvider:
    """Answers for the records of DescribeDomainRecords, each client from its narrowest line that has some."""

    def __init__(self, exports: list[Path], changes: Changes) -> None:
        self._records: dict[tuple[str, str], dict[str, list[tuple[str, int]]]] = {}
        self._random = random.Random(7)
        self._table = with_provinces().with_custom_lines({"17": ["10.0.0.0/22"]})
        for path in exports:
            for record in json.loads(path.read_text())["DomainRecords"]["Record"]:
                if record["Status"] == "ENABLE" and record["Type"] != "REDIRECT_URL":
                    self._add(record)
        for (name, type, line), data in changes.items():
            self._records[name, type][line] = [(value, 1) for value in data]

    def _add(self, record: dict[str, Any]) -> None:
        zone = record["DomainName"]
        relative = record["RR"]
        name = zone if relative == "@" else f"{relative}.{zone}"
        data = record["Value"] if record["Type"] in ("A", "AAAA") else f"{record['Value']}."
        data = {"MX": f"{record.get('Priority')} {data}", "TXT": f'"{record["Value"]}"'}.get(record["Type"], data)
        lines = self._records.setdefault((name, record["Type"]), {})
        lines.setdefault(record["Line"], []).append((data, record.get("Weight", 1)))

    def respond(self, query: dns.message.Message) -> dns.message.Message:
        question = query.question[0]
        response = dns.message.make_response(query)
        name = question.name.to_text(omit_final_dot=True)
        if not any(name == owner for owner, _ in self._records):
            name = f"*.{name.partition('.')[2]}"
        type = dns.rdatatype.to_text(question.rdtype)
        subnet = next(option for option in query.options if isinstance(option, dns.edns.ECSOption))
        response.use_edns(0, options=[dns.edns.ECSOption(subnet.address, subnet.srclen, 24)])
        for line in self._table.find(subnet.address).lines:
            for of in dict.fromkeys((type, "CNAME")):
                for data in self._chosen(self._records.get((name, of), {}).get(line, [])):
                    response.answer.append(dns.rrset.from_text(question.name, 60, "IN", of, data))
            if response.answer:
                break
        return response

    def _chosen(self, records: list[tuple[str, int]]) -> list[str]:
        """One by its weight, or all if they have the same."""
        if len({weight for _, weight in records}) > 1:
            return self._random.choices([data for data, _ in records], [weight for _, weight in records])
        return [data for data, _ in records]


@contextmanager
def old_provider(exports: list[Path], changes: Changes) -> Iterator[int]:
    """Runs the server on loopback during the block; gives its port."""
    provider = OldProvider(exports, changes)

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            data, socket = self.request
            socket.sendto(provider.respond(dns.message.from_wire(data)).to_wire(), self.client_address)

    with socketserver.UDPServer(("127.0.0.1", 0), Handler) as server:
        thread = threading.Thread(target=server.serve_forever, daemon=True)
        thread.start()
        yield server.server_address[1]
        server.shutdown()
        thread.join()
