---
'':
  - ttl: 3600
    type: MX
    values:
      - exchange: mx1.example.net.
        preference: 10
  - ttl: 3600
    type: NS
    values: [ns1.example.net., ns2.example.net.]
  - type: TXT
    value: v=spf1 include:spf.example.net\; -all
_sip._tcp:
  ttl: 600
  type: SRV
  value: {port: 5060, priority: 0, target: sip.example.com., weight: 5}
sip:
  type: A
  value: 192.0.2.30
www:
  ttl: 60
  type: A
  values: [198.51.100.1]
  dynamic:
    pools:
      asia:
        fallback: america
        values:
          - {value: 192.0.2.1, weight: 2}
          - {value: 192.0.2.2}
      office:
        values:
          - value: 192.0.2.3
      america:
        values:
          - value: 198.51.100.1
            status: up
          - value: 198.51.100.9
            status: down
    rules:
      - subnets: [203.0.113.0/24]
        pool: office
      - geos: [AS, OC]
        pool: asia
      - pool: america
  octodns:
    healthcheck: {host: www.example.com, path: /health, port: 443, protocol: HTTPS}
    route53:
      healthcheck: {measure_latency: false, request_interval: 30}
    trunkline:
      lines: {mobile: america}
cdn:
  type: CNAME
  value: d1.example.net.
assets:
  type: Route53Provider/ALIAS
  value: {evaluate-target-health: false, hosted-zone-id: Z2FDTNDATAQYW2, name: d2.example.net., type: A}
blog:
  type: CNAME
  value: blogs.example.org
  octodns:
    cloudflare: {proxied: true}
    lenient: true
download:
  ttl: 300
  type: A
  value: 192.0.2.40
  geo:
    EU: [192.0.2.41]
    NA-US-CA: [192.0.2.42]
mail:
  - type: CAA
    value: {flags: 0, tag: issue, value: ca.example.net}
  - type: HTTPS
    value: {svcparams: {alpn: [h2]}, svcpriority: 1, targetname: .}
phone:
  type: Route53Provider/ALIAS
  value: {name: sip, type: A}
