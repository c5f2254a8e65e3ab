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
- {name: 192.0.2.1, endpoint: 192.0.2.1}
- {name: 192.0.2.2, endpoint: 192.0.2.2}
- {name: 192.0.2.3, endpoint: 192.0.2.3}
- {name: 198.51.100.4, endpoint: 198.51.100.4}
- {name: 192.0.2.5, endpoint: 192.0.2.5}
- {name: a.example.net, endpoint: a.example.net}
- {name: b.example.net, endpoint: b.example.net}

pools:
- name: 192.0.2.1
  addresses: [192.0.2.1]
- name: 192.0.2.2
  addresses: [192.0.2.2]
- name: 192.0.2.3
  addresses: [192.0.2.3]
- name: 198.51.100.4
  addresses: [198.51.100.4]
- name: 192.0.2.5
  addresses: [192.0.2.5]
- name: a.example.net, b.example.net
  type: domain
  policy: weight
  addresses:
  - {address: a.example.net, weight: 9}
  - b.example.net

access_domains:
- name: www.example.com
  ttl: 600
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1
    lines: [default]
  - pool: 192.0.2.2
    lines: [telecom]
  - pool: 192.0.2.3
    lines: [cn_unicom_guangdong]
  - pool: 198.51.100.4
    lines: [oversea]
  - pool: 192.0.2.5
    lines: [search]
- name: app.example.com
  type: CNAME
  ttl: 600
  enabled: true
  pools: ['a.example.net, b.example.net']

# Messages:
# 3 record sets, 2 access domains, 5 lines
# 4 to look at:
#   go.example.com  is forwarded to https://www.example.net/, which has no equivalent: a web server has to redirect
#   lab.example.com  A 192.0.2.9 is on the line 我的分组, which trunkline does not know: define it by its networks, see docs/lines.md
#   txt.example.com  has TXT records of its own on mobile: after the import, all lines get the same
#   example.com  its NS record is f1g1ns1.dnspod.net.: name your own name servers with --nameserver
