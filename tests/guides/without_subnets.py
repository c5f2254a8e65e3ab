"""A provider that ignores client subnets. It listens on its first argument, and has the records of the second."""

import socket
import sys

import dns.message
import dns.query

if __name__ == "__main__":
    address, source = sys.argv[1:]
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind((address, 53))
        print("listening")
        while True:
            wire, client = udp.recvfrom(4096)
            query = dns.message.from_wire(wire)
            query.use_edns(0)
            udp.sendto(dns.query.udp(query, source).to_wire(), client)
