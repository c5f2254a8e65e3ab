zones:
- name: example.com
  records:
  - type: MX
    ttl: 3600
    data: [10 mx1.example.net.]
  - type: NS
    ttl: 3600
    data: [ns1.example.net., ns2.example.net.]
  - type: TXT
    ttl: 3600
    data: ['"v=spf1 include:spf.example.net; -all"']
  - name: _sip._tcp
    type: SRV
    ttl: 600
    data: [0 5 5060 sip.example.com.]
  - name: sip
    type: A
    ttl: 3600
    data: [192.0.2.30]
  - name: cdn
    type: CNAME
    ttl: 3600
    data: [d1.example.net.]
  - name: blog
    type: CNAME
    ttl: 300
    data: [blogs.example.org.]
  - name: mail
    type: CAA
    ttl: 3600
    data: [0 issue "ca.example.net"]
  - name: mail
    type: HTTPS
    ttl: 3600
    data: [1 . alpn=h2]
  - name: phone
    type: A
    ttl: 3600
    data: [192.0.2.30]

monitors:
- name: https www.example.com-da87b461
  protocol: https
  interval: 30.0
  evaluation_count: 2
  retry_interval: null
  avoid_unsteady: false
  port: 443
  host: www.example.com
  path: /health
  status_codes: [200]
  follow_redirects: false
- name: https download.example.com-ee480ce7
  protocol: https
  port: 443
  host: download.example.com
  path: /_dns
  status_codes: [200]
  follow_redirects: false

addresses:
- name: 192.0.2.3-559086c9
  endpoint: 192.0.2.3
  monitors: [https www.example.com-da87b461]
- {name: 198.51.100.1-3e8fd276, endpoint: 198.51.100.1}
- name: 192.0.2.1-2a3c5ff4
  endpoint: 192.0.2.1
  monitors: [https www.example.com-da87b461]
- name: 192.0.2.2-c07f62af
  endpoint: 192.0.2.2
  monitors: [https www.example.com-da87b461]
- name: 192.0.2.42-6bbe5bf0
  endpoint: 192.0.2.42
  monitors: [https download.example.com-ee480ce7]
- {name: 192.0.2.40-030156cd, endpoint: 192.0.2.40}
- name: 192.0.2.41-022f17b6
  endpoint: 192.0.2.41
  monitors: [https download.example.com-ee480ce7]
- {name: d2.example.net-63cea0cc, endpoint: d2.example.net, flatten: true}

pools:
- name: 192.0.2.3-9feb841b
  addresses: [192.0.2.3-559086c9]
- name: 198.51.100.1-588c7408
  addresses: [198.51.100.1-3e8fd276]
- name: 192.0.2.1, 192.0.2.2-f8653bc1
  policy: weight
  addresses:
  - {address: 192.0.2.1-2a3c5ff4, weight: 2}
  - 192.0.2.2-c07f62af
- name: 192.0.2.42-d43a38b8
  addresses: [192.0.2.42-6bbe5bf0]
- name: 192.0.2.40-328fefac
  addresses: [192.0.2.40-030156cd]
- name: 192.0.2.41-adeffe18
  addresses: [192.0.2.41-022f17b6]
- name: d2.example.net IPv4-fba4427f
  addresses: [d2.example.net-63cea0cc]

access_domains:
- name: www.example.com
  enabled: true
  policy: source_nearest
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools:
  - pool: 192.0.2.3-9feb841b
    lines: [subnets-of-office-7f773831]
  - pool: 192.0.2.1, 192.0.2.2-f8653bc1
    lines: [os_asia, internal, os_oceanica]
  - pool: 198.51.100.1-588c7408
    lines: [subnets-of-office-7f773831, os_asia, internal, os_oceanica, default, mobile]
- name: download.example.com
  ttl: 300
  enabled: true
  policy: source_nearest
  parent_lines: false
  all_down: all_addresses
  fail_over_alone: false
  pools:
  - pool: 192.0.2.42-d43a38b8
    lines: [os_namerica_us_ca]
  - pool: 192.0.2.41-adeffe18
    lines: [os_euro]
  - pool: 192.0.2.40-328fefac
    lines: [os_namerica_us_ca, os_euro, default]
- name: assets.example.com
  enabled: true
  policy: sequence
  pools: [d2.example.net IPv4-fba4427f]

lines:
- name: subnets-of-office-7f773831
  title: subnets of office
  networks: [203.0.113.0/24]

# Messages:
# 10 names read: 8 answer the same, 2 differ
# written: 10 record sets, 3 access domains, 8 lines
# differences:
#   blog.example.com  clients get this server itself, and no longer Cloudflare's proxy (proxied); check that it can serve them, or point the name to a CDN
#   download.example.com  the line table has no addresses for os_namerica_us_ca, so no client matches; `trunkline lines divide us` adds the states, and --dry-run shows who would move
# notes:
#   example.com  records without ttl get 3,600: for another default_ttl, also name the configuration of octoDNS
#   example.com  its NS record is ns1.example.net.: name your own name servers with --nameserver
#   www.example.com  198.51.100.9 has `status: down`: left out
