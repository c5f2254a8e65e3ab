zones:
- name: example.com
  records:
  - type: NS
    ttl: 86400
    data: [f1g1ns1.dnspod.net., f1g1ns2.dnspod.net.]
  - type: MX
    ttl: 600
    data: [5 mxbiz1.example.net.]
  - name: api
    type: HTTPS
    ttl: 600
    data: [1 . alpn=h2]
  - name: api
    type: A
    ttl: 600
    data: [192.0.2.7]
  - name: txt
    type: TXT
    ttl: 600
    data: ['"for the others"']

addresses:
- {name: a.example.net-cfe739a9, endpoint: a.example.net}
- {name: b.example.net-e794cf3a, endpoint: b.example.net}
- {name: 192.0.2.1-a7e3f2a8, endpoint: 192.0.2.1}
- {name: 198.51.100.4-dcd62d10, endpoint: 198.51.100.4}
- {name: 192.0.2.6-69bcd5bd, endpoint: 192.0.2.6}
- {name: 192.0.2.2-b3cc46bc, endpoint: 192.0.2.2}
- {name: 192.0.2.9-c4dff743, endpoint: 192.0.2.9}
- {name: 192.0.2.3-eeabec6c, endpoint: 192.0.2.3}
- {name: 192.0.2.5-54f3dbc7, endpoint: 192.0.2.5}

pools:
- name: a.example.net, b.example.net-abf9db34
  type: domain
  policy: weight
  addresses:
  - {address: a.example.net-cfe739a9, weight: 9}
  - b.example.net-e794cf3a
- name: 192.0.2.1-e36fc9f5
  addresses: [192.0.2.1-a7e3f2a8]
- name: 198.51.100.4-19f62dcf
  addresses: [198.51.100.4-dcd62d10]
- name: 192.0.2.6-24da97ef
  addresses: [192.0.2.6-69bcd5bd]
- name: 192.0.2.2-865d58b1
  addresses: [192.0.2.2-b3cc46bc]
- name: 192.0.2.9-ae76fb39
  addresses: [192.0.2.9-c4dff743]
- name: 192.0.2.3-3b5eb7f3
  addresses: [192.0.2.3-eeabec6c]
- name: 192.0.2.5-a13fb32e
  addresses: [192.0.2.5-54f3dbc7]

access_domains:
- name: app.example.com
  type: CNAME
  ttl: 600
  enabled: true
  pools: ['a.example.net, b.example.net-abf9db34']
- name: www.example.com
  ttl: 600
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1-e36fc9f5
    lines: [default]
  - pool: 198.51.100.4-19f62dcf
    lines: [oversea]
  - pool: 192.0.2.6-24da97ef
    lines: [cn_region_shanghai, cn_telecom_shanghai, cn_edu_shanghai]
  - pool: 192.0.2.2-865d58b1
    lines: [telecom]
  - pool: 192.0.2.9-ae76fb39
    lines: [edu, line-494dc13b]
  - pool: 192.0.2.3-3b5eb7f3
    lines: [cn_unicom_guangdong]
  - pool: 192.0.2.5-a13fb32e
    lines: [search]

lines:
- name: line-494dc13b
  title: 办公室
  networks: [10.0.0.0/22, 10.1.0.1/32, 10.1.0.2/32]

# Messages:
# 6 names read: 2 answer the same, 4 differ
# written: 5 record sets, 2 access domains, 10 lines
# differences:
#   api.example.com  is checked by D-Monitor (now OK), whose checks and spare servers are not in the export; make it an access domain with a monitor, or it never fails over
#   go.example.com  is forwarded to https://www.example.net/, which has no equivalent; let a web server redirect it
#   txt.example.com  has TXT records of its own on mobile: all clients get those of default; only A, AAAA and CNAME records can depend on the line, so choose records that suit all clients
#   www.example.com  the line table has no addresses for search, so no client matches; import networks: `trunkline lines import FILE --line google`
# notes:
#   example.com  its NS record is f1g1ns1.dnspod.net.: name your own name servers with --nameserver
