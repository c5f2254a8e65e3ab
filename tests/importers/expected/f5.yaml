zones:
- name: example.com
  records:
  - type: NS
    data: [ns1.example.net.]

monitors:
- {name: tcp-1ac1fe66, protocol: tcp, interval: 30.0, evaluation_count: 1, retry_interval: null, avoid_unsteady: false}
- name: web-2b7593ea
  protocol: https
  interval: 30.0
  evaluation_count: 1
  retry_interval: null
  avoid_unsteady: false
  pattern: '(?is)status: ok'
  host: www.example.com
  path: /health
  status_codes: [100-599]
  follow_redirects: false
  sni: false
- name: bigip-f92ea7aa
  protocol: https
  interval: 30.0
  evaluation_count: 1
  retry_interval: null
  avoid_unsteady: false
  status_codes: [100-599]
  follow_redirects: false

addresses:
- name: 198.51.100.1-3284c815
  endpoint: 198.51.100.1
  monitors:
  - {monitor: tcp-1ac1fe66, port: 443}
  - {monitor: web-2b7593ea, port: 443}
- name: 198.51.100.2-5b1f2d26
  endpoint: 198.51.100.2
  monitors:
  - {monitor: tcp-1ac1fe66, port: 443}
  - {monitor: web-2b7593ea, port: 443}
- name: 192.0.2.1-a3732ec6
  endpoint: 192.0.2.1
  monitors:
  - {monitor: web-2b7593ea, port: 443}
- {name: 192.0.2.80-9b6c1262, endpoint: 192.0.2.80}
- {name: shop.cdn.example.net-83247fc8, endpoint: shop.cdn.example.net}
- name: 2001:db8::1-2b131e63
  endpoint: 2001:db8::1
  monitors:
  - {monitor: bigip-f92ea7aa, port: 443}

pools:
- name: unicom-f820ceea
  policy: weight
  addresses:
  - {address: 198.51.100.1-3284c815, weight: 3}
  - 198.51.100.2-5b1f2d26
- name: telecom-b8fe1c97
  addresses: [192.0.2.1-a3732ec6]
- name: telecom-02db3b46
  remark: the same as telecom-b8fe1c97, as choice 2 of some lines
  addresses: [192.0.2.1-a3732ec6]
- name: unicom-1280ccb8
  remark: the same as unicom-f820ceea, as choice 2 of some lines
  policy: weight
  addresses:
  - {address: 198.51.100.1-3284c815, weight: 3}
  - 198.51.100.2-5b1f2d26
- name: sorry fallback-60de6a56
  addresses: [192.0.2.80-9b6c1262]
- name: cdn-0658e85a
  type: domain
  addresses: [shop.cdn.example.net-83247fc8]
- name: telecom6-b1ca708c
  type: IPv6
  addresses: ['2001:db8::1-2b131e63']

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  parent_lines: false
  all_down: records
  all_down_records: [192.0.2.1, 198.51.100.1, 198.51.100.2]
  fail_over_alone: false
  pools:
  - pool: telecom-b8fe1c97
    lines: [default]
  - pool: unicom-f820ceea
    lines: [south-7f773831, cn_region_shanghai, unicom]
  - pool: telecom-02db3b46
    lines: [south-7f773831, cn_region_shanghai, unicom]
  - pool: unicom-1280ccb8
    lines: [default]
- name: standby.example.com
  enabled: true
  policy: sequence
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools: [unicom-f820ceea, telecom-b8fe1c97, sorry fallback-60de6a56]
- name: static.example.com
  enabled: true
  policy: weight
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools:
  - unicom-f820ceea
  - {pool: cdn-0658e85a, weight: 4}
- name: www.example.com
  type: AAAA
  ttl: 30
  enabled: true
  policy: sequence
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools: [telecom6-b1ca708c]
- name: web.example.com
  enabled: true
  policy: source_nearest
  parent_lines: false
  all_down: records
  all_down_records: [192.0.2.1, 198.51.100.1, 198.51.100.2]
  fail_over_alone: false
  pools:
  - pool: telecom-b8fe1c97
    lines: [default]
  - pool: unicom-f820ceea
    lines: [south-7f773831, cn_region_shanghai, unicom]
  - pool: telecom-02db3b46
    lines: [south-7f773831, cn_region_shanghai, unicom]
  - pool: unicom-1280ccb8
    lines: [default]

lines:
- name: south-7f773831
  title: south
  networks: [203.0.113.0/24]

# Messages:
# 4 names read: 1 answer the same, 3 differ
# written: 1 record set, 5 access domains, 4 lines
# differences:
#   www.example.com  its iRules are not converted: redirect_old_clients; if they change answers, express that with lines and pools
#   www.example.com  the monitor bigip asks a BIG-IP LTM: addresses without another monitor are checked for a reply; give the addresses a monitor that tests the service
#   standby.example.com  the monitor bigip asks a BIG-IP LTM: addresses without another monitor are checked for a reply; give the addresses a monitor that tests the service
#   web.example.com  its iRules are not converted: redirect_old_clients; if they change answers, express that with lines and pools
#   web.example.com  the monitor bigip asks a BIG-IP LTM: addresses without another monitor are checked for a reply; give the addresses a monitor that tests the service
# notes:
#   topology  BIG-IP locates the resolver; trunkline locates the client if the resolver sends a client subnet
#   www.example.com  unicom-dc:2 (198.51.100.3) is disabled on BIG-IP: left out
#   standby.example.com  unicom-dc:2 (198.51.100.3) is disabled on BIG-IP: left out
#   static.example.com  unicom-dc:2 (198.51.100.3) is disabled on BIG-IP: left out
#   names with one address  the monitor bigip asks a BIG-IP LTM: addresses without another monitor are checked for a reply
#   web.example.com  unicom-dc:2 (198.51.100.3) is disabled on BIG-IP: left out
#   example.com  has no records in the export: if the node has this zone, delete it under `zones`, or `apply` removes its records
