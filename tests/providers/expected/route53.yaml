zones:
- name: example.com
  records:
  - type: NS
    ttl: 172800
    data: [ns-1.awsdns-01.org., ns-2.awsdns-02.co.uk.]
  - type: TXT
    ttl: 300
    data: ['"v=spf1 -all"', '"caf\195\169"']
  - name: '*.dev'
    type: A
    ttl: 300
    data: [192.0.2.50]
  - name: cdn
    type: TXT
    ttl: 300
    data: ['"beside an alias"']
  - name: cdn
    type: ALIAS
    ttl: 60
    data: [d111111abcdef8.cloudfront.net.]

monitors:
- {name: https app.example.com 443 health-7f8bccbb, protocol: https, interval: 10.0, evaluation_count: 3,
  port: 443, host: app.example.com, path: /health, status_threshold: 400, body_text: ok}

addresses:
- {name: 192.0.2.1-a7e3f2a8, endpoint: 192.0.2.1}
- {name: 192.0.2.2-b3cc46bc, endpoint: 192.0.2.2}
- {name: 198.51.100.1-3e8fd276, endpoint: 198.51.100.1}
- {name: 198.51.100.2-4e1073d2, endpoint: 198.51.100.2}
- name: 192.0.2.3-73843314
  endpoint: 192.0.2.3
  monitors: [https app.example.com 443 health-7f8bccbb]
- {name: 198.51.100.3-1e074d01, endpoint: 198.51.100.3}
- {name: 192.0.2.4-8e011e64, endpoint: 192.0.2.4}
- {name: 198.51.100.4-dcd62d10, endpoint: 198.51.100.4}
- name: 192.0.2.6-d23bb231
  endpoint: 192.0.2.6
  monitors: [https app.example.com 443 health-7f8bccbb]
- name: 192.0.2.7-425aee74
  endpoint: 192.0.2.7
  monitors: [https app.example.com 443 health-7f8bccbb]
- {name: 192.0.2.8-848400f6, endpoint: 192.0.2.8}
- {name: 198.51.100.8-f236e80b, endpoint: 198.51.100.8}
- {name: 10.0.0.40-378f2a1d, endpoint: 10.0.0.40}
- {name: 192.0.2.40-030156cd, endpoint: 192.0.2.40}
- {name: dualstack.web-1.us-east-1.elb.amazonaws.com-094fdf92, endpoint: dualstack.web-1.us-east-1.elb.amazonaws.com,
  flatten: true}

pools:
- name: 192.0.2.1-e36fc9f5
  addresses: [192.0.2.1-a7e3f2a8]
- name: 192.0.2.2-865d58b1
  addresses: [192.0.2.2-b3cc46bc]
- name: 198.51.100.1, 198.51.100.2-3d9739af
  addresses: [198.51.100.1-3e8fd276, 198.51.100.2-4e1073d2]
- name: 192.0.2.3-9f553aa7
  addresses: [192.0.2.3-73843314]
- name: 198.51.100.3-b2eed7de
  addresses: [198.51.100.3-1e074d01]
- name: 192.0.2.4-14edc5c9
  addresses: [192.0.2.4-8e011e64]
- name: 198.51.100.4-19f62dcf
  addresses: [198.51.100.4-dcd62d10]
- name: 192.0.2.6, 192.0.2.7-699e8b83
  addresses: [192.0.2.6-d23bb231, 192.0.2.7-425aee74]
- name: 192.0.2.8-e8fcb65a
  addresses: [192.0.2.8-848400f6]
- name: 198.51.100.8-d76cbce1
  addresses: [198.51.100.8-f236e80b]
- name: 192.0.2.3, 198.51.100.3-db561428
  policy: sequence
  addresses: [192.0.2.3-73843314, 198.51.100.3-1e074d01]
- name: 10.0.0.40-70c43cf1
  addresses: [10.0.0.40-378f2a1d]
- name: 192.0.2.40-328fefac
  addresses: [192.0.2.40-030156cd]
- name: dualstack.web-1.us-east-1.elb.amazonaws.com IPv4-dc367a4b
  addresses: [dualstack.web-1.us-east-1.elb.amazonaws.com-094fdf92]

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1-e36fc9f5
    lines: [os_asia, internal]
  - pool: 192.0.2.2-865d58b1
    lines: [os_asia_jp]
  - pool: 198.51.100.1, 198.51.100.2-3d9739af
    lines: [default]
- name: app.example.com
  enabled: true
  policy: sequence
  pools: [192.0.2.3-9f553aa7, 198.51.100.3-b2eed7de]
- name: api.example.com
  enabled: true
  policy: weight
  pools:
  - 192.0.2.4-14edc5c9
  - {pool: 198.51.100.4-19f62dcf, weight: 24}
- name: many.example.com
  enabled: true
  pools: ['192.0.2.6, 192.0.2.7-699e8b83']
- name: near.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.8-e8fcb65a
    lines: [os_asia, default]
  - pool: 198.51.100.8-d76cbce1
    lines: [os_euro]
- name: alias.example.com
  enabled: true
  pools: ['192.0.2.3, 198.51.100.3-db561428']
- name: office.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 10.0.0.40-70c43cf1
    lines: [cidr-head-office]
  - pool: 192.0.2.40-328fefac
    lines: [default]
- name: example.com
  enabled: true
  policy: sequence
  pools: [dualstack.web-1.us-east-1.elb.amazonaws.com IPv4-dc367a4b]

lines:
- name: cidr-head-office
  title: Head Office
  networks: [10.0.0.0/22, '2001:db8:10::/48']

# Messages:
# 10 names read: 10 answer the same, 0 differ
# written: 5 record sets, 8 access domains, 6 lines
# notes:
#   www.example.com  has an answer for US-CA alone, which is not a line in trunkline: left out
#   api.example.com  a record set has the weight 0, which is used only if all others fail: left out
#   near.example.com  is answered by latency or distance: after the import by continent, others get the first
#   example.com  its NS record is ns-1.awsdns-01.org.: name your own name servers with --nameserver
