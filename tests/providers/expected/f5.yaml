zones:
- name: example.com
  records:
  - type: NS
    data: [ns1.example.net.]

monitors:
- {name: web 443-704d58c5, protocol: https, interval: 30.0, evaluation_count: 4, port: 443, host: www.example.com,
  path: /health, body_text: 'status: ok'}

addresses:
- name: 192.0.2.1-66a7b399
  endpoint: 192.0.2.1
  monitors: [web 443-704d58c5]
- name: 198.51.100.1-c64e4784
  endpoint: 198.51.100.1
  monitors: [web 443-704d58c5]
- name: 198.51.100.2-07c97da0
  endpoint: 198.51.100.2
  monitors: [web 443-704d58c5]
- {name: '2001:db8::1-7611900c', endpoint: '2001:db8::1'}

pools:
- name: telecom-85a60161
  addresses: [192.0.2.1-66a7b399]
- name: unicom-aee12335
  policy: weight
  addresses:
  - {address: 198.51.100.1-c64e4784, weight: 3}
  - 198.51.100.2-07c97da0
- name: telecom6-4587958f
  type: IPv6
  addresses: ['2001:db8::1-7611900c']

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: telecom-85a60161
    lines: [default]
  - pool: unicom-aee12335
    lines: [unicom, subnet-203-0-113-0-24]
- name: web.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: telecom-85a60161
    lines: [default]
  - pool: unicom-aee12335
    lines: [unicom, subnet-203-0-113-0-24]
- name: standby.example.com
  enabled: true
  policy: sequence
  pools: [telecom-85a60161, unicom-aee12335]
- name: www.example.com
  type: AAAA
  ttl: 30
  enabled: true
  policy: weight
  pools: [telecom6-4587958f]

lines:
- name: subnet-203-0-113-0-24
  networks: [203.0.113.0/24]

# Messages:
# 3 names read: 3 answer the same, 0 differ
# written: 1 record set, 4 access domains, 3 lines
# notes:
#   www.example.com  uses iRules, which have no equivalent
#   example.com  has no records in the export: if the node has this zone, delete it under `zones`, or `apply` removes its records
