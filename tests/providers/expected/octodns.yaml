zones:
- name: example.com
  records:
  - type: MX
    ttl: 3600
    data: [10 mx1.example.net.]
  - type: NS
    ttl: 3600
    data: [ns1.example.net., ns2.example.net.]
  - type: TXT
    ttl: 3600
    data: ['v=spf1 include:spf.example.net; -all']
  - name: _sip._tcp
    type: SRV
    ttl: 600
    data: [0 5 5060 sip.example.com.]
  - name: sip
    type: A
    ttl: 3600
    data: [192.0.2.30]
  - name: cdn
    type: CNAME
    ttl: 3600
    data: [d1.example.net.]

monitors:
- {name: https www.example.com-d8d322cc, protocol: https, port: 443, host: www.example.com, path: /health}

addresses:
- name: 192.0.2.1-eb376aed
  endpoint: 192.0.2.1
  monitors: [https www.example.com-d8d322cc]
- name: 192.0.2.2-2e9db48d
  endpoint: 192.0.2.2
  monitors: [https www.example.com-d8d322cc]
- {name: 198.51.100.1-3e8fd276, endpoint: 198.51.100.1}

pools:
- name: 192.0.2.1, 192.0.2.2-86511d2c
  policy: weight
  addresses:
  - {address: 192.0.2.1-eb376aed, weight: 2}
  - 192.0.2.2-2e9db48d
- name: 198.51.100.1-588c7408
  addresses: [198.51.100.1-3e8fd276]

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1, 192.0.2.2-86511d2c
    lines: [os_asia, internal, os_oceanica, subnets-of-asia]
  - pool: 198.51.100.1-588c7408
    lines: [os_asia, internal, os_oceanica, subnets-of-asia, default]

lines:
- name: subnets-of-asia
  networks: [203.0.113.0/24]

# Messages:
# 5 names read: 5 answer the same, 0 differ
# written: 6 record sets, 1 access domain, 5 lines
# notes:
#   www.example.com  has an answer for NA-US-CA alone, which is not a line in trunkline: left out
#   www.example.com  198.51.100.9 is set to down in octoDNS: left out
#   example.com  its NS record is ns1.example.net.: name your own name servers with --nameserver
