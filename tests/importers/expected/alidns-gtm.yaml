zones:
- name: example.com
  records:
  - type: NS
    data: [ns1.example.net.]

monitors:
- {name: Web-IPv4, protocol: https, ip_version: IPv4, interval: 60.0, evaluation_count: 2, retry_interval: null,
  avoid_unsteady: false, host: gtm.example.com, path: /health, status_threshold: 400, follow_redirects: false}
- {name: Ping-IPv4, protocol: ping, ip_version: IPv4, interval: 15.0, timeout: 2.0, retry_interval: null,
  avoid_unsteady: false, failure_rate: 80, packets: 20, loss_rate: 30}

addresses:
- name: server-mobile (addr-1)
  endpoint: 192.0.2.1
  judgement: any_ok
  monitors:
  - {monitor: Web-IPv4, port: 443}
  - Ping-IPv4
- {name: server-mobile (addr-4), endpoint: 192.0.2.4}
- name: server-telecom
  remark: moved in May
  endpoint: 192.0.2.2
  mode: manual
  monitors:
  - {monitor: Web-IPv4, port: 443}
- {name: server-unicom, endpoint: 192.0.2.3, enabled: false}

pools:
- name: Mobile
  policy: weight
  judgement: p50_ok
  addresses:
  - {address: server-mobile (addr-1), weight: 70}
  - {address: server-mobile (addr-4), weight: 30}
- name: Global
  policy: sequence
  sequence_mode: non_preemptive
  addresses: [server-telecom, server-unicom]

access_domains:
- name: gtm.example.com
  ttl: 30
  enabled: true
  policy: source_nearest
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools:
  - pool: Mobile
    lines: [mobile, cn_region_shaanxi]
  - pool: Global
    lines: [default]

# Messages:
# 1 name read: 1 answer the same, 0 differ
# written: 1 record set, 1 access domain, 3 lines
# notes:
#   the template Web-IPv4  Alibaba Cloud checks from 2 of its locations: after the move, your nodes and agents do
#   gtm.example.com  its alert settings are not converted: add contact groups, see docs/alerts.md
#   example.com  has no records in the export: if the node has this zone, delete it under `zones`, or `apply` removes its records
