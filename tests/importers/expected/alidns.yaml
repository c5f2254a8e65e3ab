zones:
- name: example.com
  records:
  - type: NS
    ttl: 86400
    data: [dns1.hichina.com., dns2.hichina.com.]
  - type: MX
    ttl: 600
    data: [5 mx1.example.net.]
  - type: TXT
    ttl: 600
    data: ['"v=spf1 include:spf.example.net -all"']
  - name: _sip._tcp
    type: SRV
    ttl: 600
    data: [0 5 5060 sip.example.com.]
  - name: api
    type: A
    ttl: 600
    data: [192.0.2.20, 192.0.2.21]
  - name: api
    type: AAAA
    ttl: 600
    data: ['2001:db8::20']
  - name: '*.dev'
    type: A
    ttl: 600
    data: [192.0.2.50]
  - name: docs
    type: CNAME
    ttl: 600
    data: [docs.example.net.]
  - name: sip
    type: A
    ttl: 600
    data: [192.0.2.30]

addresses:
- {name: 192.0.2.40-030156cd, endpoint: 192.0.2.40}
- {name: 10.0.0.40-378f2a1d, endpoint: 10.0.0.40}
- {name: 192.0.2.10-95f6534e, endpoint: 192.0.2.10}
- {name: 192.0.2.11-132a4a03, endpoint: 192.0.2.11}
- {name: 192.0.2.1-a7e3f2a8, endpoint: 192.0.2.1}
- {name: www.cdn.example.net-da9b02c0, endpoint: www.cdn.example.net}
- {name: 192.0.2.2-b3cc46bc, endpoint: 192.0.2.2}
- {name: 192.0.2.3-eeabec6c, endpoint: 192.0.2.3}

pools:
- name: 192.0.2.40-328fefac
  addresses: [192.0.2.40-030156cd]
- name: 10.0.0.40-70c43cf1
  addresses: [10.0.0.40-378f2a1d]
- name: 192.0.2.10, 192.0.2.11-5b47a972
  policy: weight
  addresses:
  - {address: 192.0.2.10-95f6534e, weight: 3}
  - 192.0.2.11-132a4a03
- name: 192.0.2.1-e36fc9f5
  addresses: [192.0.2.1-a7e3f2a8]
- name: www.cdn.example.net-9038099e
  type: domain
  addresses: [www.cdn.example.net-da9b02c0]
- name: 192.0.2.2-865d58b1
  addresses: [192.0.2.2-b3cc46bc]
- name: 192.0.2.3-3b5eb7f3
  addresses: [192.0.2.3-eeabec6c]

access_domains:
- name: office.example.com
  ttl: 600
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.40-328fefac
    lines: [default]
  - pool: 10.0.0.40-70c43cf1
    lines: [head-office-b4845bd5]
- name: static.example.com
  enabled: true
  pools: ['192.0.2.10, 192.0.2.11-5b47a972']
- name: www.example.com
  ttl: 600
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1-e36fc9f5
    lines: [default]
  - pool: www.cdn.example.net-9038099e
    lines: [oversea]
  - pool: 192.0.2.2-865d58b1
    lines: [telecom]
  - pool: 192.0.2.3-3b5eb7f3
    lines: [unicom, cn_mobile_guangdong]

lines:
- name: head-office-b4845bd5
  title: Head office
  networks: [10.0.0.0/22]

# Messages:
# 11 names read: 9 answer the same, 2 differ
# written: 9 record sets, 3 access domains, 6 lines
# differences:
#   shop.example.com  is forwarded to https://shop.example.net/, which has no equivalent; let a web server redirect it
#   www.example.com  the line table lacks the province of many IPv4 addresses, so by estimate only a part of the clients match cn_mobile_guangdong (27 %); add the wider line mobile, or fetch more provinces: `trunkline lines fetch-provinces`
# notes:
#   old.example.com  A 192.0.2.99 is switched off at the provider: left out
#   example.com  its NS record is dns1.hichina.com.: name your own name servers with --nameserver
