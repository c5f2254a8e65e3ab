zones:
- name: example.com
  records:
  - type: NS
    ttl: 86400
    data: [f1g1ns1.dnspod.net., f1g1ns2.dnspod.net.]
  - type: MX
    ttl: 600
    data: [5 mxbiz1.example.net.]
  - name: txt
    type: TXT
    ttl: 600
    data: [for the others]

addresses:
- {name: 192.0.2.1-a7e3f2a8, endpoint: 192.0.2.1}
- {name: 192.0.2.2-b3cc46bc, endpoint: 192.0.2.2}
- {name: 192.0.2.3-eeabec6c, endpoint: 192.0.2.3}
- {name: 198.51.100.4-dcd62d10, endpoint: 198.51.100.4}
- {name: 192.0.2.5-54f3dbc7, endpoint: 192.0.2.5}
- {name: a.example.net-cfe739a9, endpoint: a.example.net}
- {name: b.example.net-e794cf3a, endpoint: b.example.net}

pools:
- name: 192.0.2.1-e36fc9f5
  addresses: [192.0.2.1-a7e3f2a8]
- name: 192.0.2.2-865d58b1
  addresses: [192.0.2.2-b3cc46bc]
- name: 192.0.2.3-3b5eb7f3
  addresses: [192.0.2.3-eeabec6c]
- name: 198.51.100.4-19f62dcf
  addresses: [198.51.100.4-dcd62d10]
- name: 192.0.2.5-a13fb32e
  addresses: [192.0.2.5-54f3dbc7]
- name: a.example.net, b.example.net-abf9db34
  type: domain
  policy: weight
  addresses:
  - {address: a.example.net-cfe739a9, weight: 9}
  - b.example.net-e794cf3a

access_domains:
- name: www.example.com
  ttl: 600
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1-e36fc9f5
    lines: [default]
  - pool: 192.0.2.2-865d58b1
    lines: [telecom]
  - pool: 192.0.2.3-3b5eb7f3
    lines: [cn_unicom_guangdong]
  - pool: 198.51.100.4-19f62dcf
    lines: [oversea]
  - pool: 192.0.2.5-a13fb32e
    lines: [search]
- name: app.example.com
  type: CNAME
  ttl: 600
  enabled: true
  pools: ['a.example.net, b.example.net-abf9db34']

# Messages:
# 4 names read: 4 answer the same, 0 differ
# written: 3 record sets, 2 access domains, 5 lines
# notes:
#   go.example.com  is forwarded to https://www.example.net/, which has no equivalent: a web server has to redirect
#   lab.example.com  A 192.0.2.9 is on the line 我的分组, which trunkline does not know: define it by its networks, see docs/lines.md
#   txt.example.com  has TXT records of its own on mobile: after the import, all lines get the same
#   example.com  its NS record is f1g1ns1.dnspod.net.: name your own name servers with --nameserver
