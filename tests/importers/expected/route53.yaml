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
- name: https app.example.com 443 health-064dc0f3
  protocol: https
  timeout: 8.0
  retry_interval: null
  recovery_count: 3
  avoid_unsteady: false
  failure_rate: 82
  port: 443
  host: app.example.com
  path: /health
  status_codes: [200-399]
  follow_redirects: false
  body_text: ok
- name: http 80-95fa23e2
  protocol: http
  interval: 30.0
  timeout: 6.0
  retry_interval: null
  recovery_count: 3
  avoid_unsteady: false
  failure_rate: 82
  port: 80
  status_codes: [200-399]
  follow_redirects: false
- name: http 80-44ad21da
  protocol: http
  ip_version: IPv4
  interval: 30.0
  timeout: 6.0
  retry_interval: null
  recovery_count: 3
  avoid_unsteady: false
  failure_rate: 82
  port: 80
  status_codes: [200-399]
  follow_redirects: false
- {name: tcp 5432-527e55db, protocol: tcp, interval: 30.0, timeout: 10.0, retry_interval: null, recovery_count: 3,
  avoid_unsteady: false, failure_rate: 82, port: 5432}

addresses:
- {name: 198.51.100.1-3e8fd276, endpoint: 198.51.100.1}
- {name: 198.51.100.2-4e1073d2, endpoint: 198.51.100.2}
- {name: 192.0.2.1-a7e3f2a8, endpoint: 192.0.2.1}
- {name: 192.0.2.2-b3cc46bc, endpoint: 192.0.2.2}
- {name: 198.51.100.9-58b23f57, endpoint: 198.51.100.9}
- name: 192.0.2.3-2a153803
  endpoint: 192.0.2.3
  monitors: [https app.example.com 443 health-064dc0f3]
- {name: 198.51.100.3-1e074d01, endpoint: 198.51.100.3}
- {name: 192.0.2.4-8e011e64, endpoint: 192.0.2.4}
- {name: 198.51.100.4-dcd62d10, endpoint: 198.51.100.4}
- name: 192.0.2.6-40ee1c7d
  endpoint: 192.0.2.6
  monitors: [http 80-95fa23e2]
- name: 192.0.2.7-bba8f750
  endpoint: 192.0.2.7
  monitors:
  - {monitor: http 80-44ad21da, endpoint: seven.example.net}
  - {monitor: tcp 5432-527e55db, endpoint: 192.0.2.99}
- {name: 192.0.2.8-848400f6, endpoint: 192.0.2.8}
- {name: 198.51.100.8-f236e80b, endpoint: 198.51.100.8}
- {name: 192.0.2.40-030156cd, endpoint: 192.0.2.40}
- {name: 10.0.0.40-378f2a1d, endpoint: 10.0.0.40}
- {name: dualstack.web-1.us-east-1.elb.amazonaws.com-094fdf92, endpoint: dualstack.web-1.us-east-1.elb.amazonaws.com,
  flatten: true}

pools:
- name: 198.51.100.1, 198.51.100.2-3d9739af
  addresses: [198.51.100.1-3e8fd276, 198.51.100.2-4e1073d2]
- name: 192.0.2.1-e36fc9f5
  addresses: [192.0.2.1-a7e3f2a8]
- name: 192.0.2.2-865d58b1
  addresses: [192.0.2.2-b3cc46bc]
- name: 198.51.100.9-27f11dbd
  addresses: [198.51.100.9-58b23f57]
- name: 192.0.2.3-ab3a7f16
  addresses: [192.0.2.3-2a153803]
- name: 198.51.100.3-b2eed7de
  addresses: [198.51.100.3-1e074d01]
- name: 192.0.2.4, 198.51.100.4-f010358b
  policy: weight
  addresses:
  - 192.0.2.4-8e011e64
  - {address: 198.51.100.4-dcd62d10, weight: 24}
- name: 192.0.2.6, 192.0.2.7-ac9134a1
  addresses: [192.0.2.6-40ee1c7d, 192.0.2.7-bba8f750]
- name: Tokyo-d1bdbe79
  addresses: [192.0.2.8-848400f6]
  site: Tokyo
- name: Frankfurt-f0f94969
  addresses: [198.51.100.8-f236e80b]
  site: Frankfurt
- name: 192.0.2.40-328fefac
  addresses: [192.0.2.40-030156cd]
- name: 10.0.0.40-70c43cf1
  addresses: [10.0.0.40-378f2a1d]
- name: dualstack.web-1.us-east-1.elb.amazonaws.com IPv4-dc367a4b
  addresses: [dualstack.web-1.us-east-1.elb.amazonaws.com-094fdf92]

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 198.51.100.1, 198.51.100.2-3d9739af
    lines: [default, os_asia_cy, os_asia_tl, os_asia_tr, os_namerica_us]
  - pool: 192.0.2.1-e36fc9f5
    lines: [internal, os_asia]
  - pool: 192.0.2.2-865d58b1
    lines: [os_asia_jp]
  - pool: 198.51.100.9-27f11dbd
    lines: [os_namerica_us_ca]
- name: app.example.com
  enabled: true
  policy: sequence
  parent_lines: false
  all_down: as_if_up
  fail_over_alone: false
  pools: [192.0.2.3-ab3a7f16, 198.51.100.3-b2eed7de]
  sequence_mode: preemptive
- name: api.example.com
  enabled: true
  policy: sequence
  pools: ['192.0.2.4, 198.51.100.4-f010358b']
  sequence_mode: preemptive
- name: many.example.com
  enabled: true
  policy: sequence
  parent_lines: false
  all_down: as_if_up
  fail_over_alone: false
  pools: ['192.0.2.6, 192.0.2.7-ac9134a1']
  sequence_mode: preemptive
- name: near.example.com
  enabled: true
  policy: proximity
  all_down: as_if_up
  pools: [Tokyo-d1bdbe79, Frankfurt-f0f94969]
- name: alias.example.com
  enabled: true
  policy: sequence
  parent_lines: false
  all_down: as_if_up
  fail_over_alone: false
  pools: [192.0.2.3-ab3a7f16, 198.51.100.3-b2eed7de]
  sequence_mode: preemptive
- name: office.example.com
  enabled: true
  policy: source_nearest
  pools:
  - pool: 192.0.2.40-328fefac
    lines: [default]
  - pool: 10.0.0.40-70c43cf1
    lines: [head-office-7bb6dd48]
- name: example.com
  enabled: true
  policy: sequence
  pools: [dualstack.web-1.us-east-1.elb.amazonaws.com IPv4-dc367a4b]
  sequence_mode: preemptive

lines:
- name: head-office-7bb6dd48
  title: Head Office
  networks: [10.0.0.0/22, '2001:db8:10::/48']

# Messages:
# 10 names read: 8 answer the same, 2 differ
# written: 5 record sets, 8 access domains, 10 lines
# differences:
#   near.example.com  latency routing became the policy proximity: distance decides instead of measured times; `trunkline probe` shows who gets which site
#   near.example.com  health check check-6 follows a CloudWatch alarm, so after the import its servers always count as up; give its addresses a monitor, or switch them with `trunkline override`
#   www.example.com  the line table has no addresses for os_namerica_us_ca, so no client matches; `trunkline lines divide us` adds the states, and --dry-run shows who would move
# notes:
#   api.example.com  A 198.51.100.5 is left out, because no client gets it in any state of health
#   health checks  run at your nodes and agents instead of the chosen AWS regions
#   example.com  its NS record is ns-1.awsdns-01.org.: name your own name servers with --nameserver
