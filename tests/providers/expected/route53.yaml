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
- {name: https app.example.com 443 health, protocol: https, interval: 10.0, evaluation_count: 3, port: 443,
  host: app.example.com, path: /health, status_threshold: 400, body_text: ok}

addresses:
- {name: 192.0.2.1, endpoint: 192.0.2.1}
- {name: 192.0.2.2, endpoint: 192.0.2.2}
- {name: 198.51.100.1, endpoint: 198.51.100.1}
- {name: 198.51.100.2, endpoint: 198.51.100.2}
- name: 192.0.2.3
  endpoint: 192.0.2.3
  monitors: [https app.example.com 443 health]
- {name: 198.51.100.3, endpoint: 198.51.100.3}
- {name: 192.0.2.4, endpoint: 192.0.2.4}
- {name: 198.51.100.4, endpoint: 198.51.100.4}
- name: 192.0.2.6
  endpoint: 192.0.2.6
  monitors: [https app.example.com 443 health]
- name: 192.0.2.7
  endpoint: 192.0.2.7
  monitors: [https app.example.com 443 health]
- {name: 192.0.2.8, endpoint: 192.0.2.8}
- {name: 198.51.100.8, endpoint: 198.51.100.8}
- {name: 10.0.0.40, endpoint: 10.0.0.40}
- {name: 192.0.2.40, endpoint: 192.0.2.40}
- {name: dualstack.web-1.us-east-1.elb.amazonaws.com, endpoint: dualstack.web-1.us-east-1.elb.amazonaws.com,
  flatten: true}

pools:
- name: 192.0.2.1
  addresses: [192.0.2.1]
- name: 192.0.2.2
  addresses: [192.0.2.2]
- name: 198.51.100.1, 198.51.100.2
  addresses: [198.51.100.1, 198.51.100.2]
- name: 192.0.2.3
  addresses: [192.0.2.3]
- name: 198.51.100.3
  addresses: [198.51.100.3]
- name: 192.0.2.4
  addresses: [192.0.2.4]
- name: 198.51.100.4
  addresses: [198.51.100.4]
- name: 192.0.2.6, 192.0.2.7
  addresses: [192.0.2.6, 192.0.2.7]
- name: 192.0.2.8
  addresses: [192.0.2.8]
- name: 198.51.100.8
  addresses: [198.51.100.8]
- name: 192.0.2.3, 198.51.100.3
  policy: sequence
  addresses: [192.0.2.3, 198.51.100.3]
- name: 10.0.0.40
  addresses: [10.0.0.40]
- name: 192.0.2.40
  addresses: [192.0.2.40]
- name: dualstack.web-1.us-east-1.elb.amazonaws.com IPv4
  addresses: [dualstack.web-1.us-east-1.elb.amazonaws.com]

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.1
    lines: [os_asia, internal]
  - pool: 192.0.2.2
    lines: [os_asia_jp]
  - pool: 198.51.100.1, 198.51.100.2
    lines: [default]
- name: app.example.com
  enabled: true
  policy: sequence
  pools: [192.0.2.3, 198.51.100.3]
- name: api.example.com
  enabled: true
  policy: weight
  pools:
  - 192.0.2.4
  - {pool: 198.51.100.4, weight: 24}
- name: many.example.com
  enabled: true
  pools: ['192.0.2.6, 192.0.2.7']
- name: near.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.8
    lines: [os_asia, default]
  - pool: 198.51.100.8
    lines: [os_euro]
- name: alias.example.com
  enabled: true
  pools: ['192.0.2.3, 198.51.100.3']
- name: office.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 10.0.0.40
    lines: [cidr-head-office]
  - pool: 192.0.2.40
    lines: [default]
- name: example.com
  enabled: true
  policy: sequence
  pools: [dualstack.web-1.us-east-1.elb.amazonaws.com IPv4]

lines:
- name: cidr-head-office
  title: Head Office
  networks: [10.0.0.0/22, '2001:db8:10::/48']

# Messages:
# 5 record sets, 8 access domains, 6 lines
# 4 to look at:
#   www.example.com  has an answer for US-CA alone, which is not a line in trunkline: left out
#   api.example.com  a record set has the weight 0, which is used only if all others fail: left out
#   near.example.com  is answered by latency or distance: after the import by continent, others get the first
#   example.com  its NS record is ns-1.awsdns-01.org.: name your own name servers with --nameserver
