# Sites in several countries or provinces: clients get the nearest one.
# The same as: trunkline scenario nearest-site --enable --check http://gtm.example.com:8080/ --interval 1 --timeout 1

zones:
- name: example.com
  records:
  - type: NS
    data: [ns1.example.com.]
  - name: ns1
    type: A
    data: [127.0.0.1]

monitors:
- {name: gtm check, protocol: http, interval: 1.0, timeout: 1.0, port: 8080, host: 'gtm.example.com:8080',
  status_threshold: 400}

addresses:
- name: gtm Frankfurt 1
  endpoint: 127.1.1.1
  server: frankfurt-1
  monitors: [gtm check]
- name: gtm Virginia 1
  endpoint: 127.2.2.2
  server: virginia-1
  monitors: [gtm check]
- name: gtm Singapore 1
  endpoint: 127.3.3.3
  server: singapore-1
  monitors: [gtm check]

pools:
- name: gtm Frankfurt
  addresses: [gtm Frankfurt 1]
  site: Frankfurt
- name: gtm Virginia
  addresses: [gtm Virginia 1]
  site: Virginia
- name: gtm Singapore
  addresses: [gtm Singapore 1]
  site: Singapore

access_domains:
- name: gtm.example.com
  enabled: true
  policy: proximity
  pools: [gtm Frankfurt, gtm Virginia, gtm Singapore]
