# A server and a location on each carrier's network. Each carrier's users get the server on their own carrier. If the
# location there does not reach it, they get the first one that it does reach.

# Each is on the lines of the address from which its agent reports.
places:
  - {name: mobile}
  - {name: telecom}
  - {name: unicom}

zones:
  - name: example.com
    records:
      - {name: "@", type: NS, data: ns1.example.com.}
      - {name: ns1, type: A, data: 192.0.2.53}

monitors:
  - name: web
    protocol: http
    port: 8080
    host: www.example.com
    interval: 1            # seconds
    timeout: 0.5
    evaluation_count: 2    # consecutive failures
    avoid_unsteady: false  # for trying it out: a server returns at once, however often it has failed
    places: [mobile, telecom, unicom]

addresses:
  - {name: server-mobile, endpoint: 203.0.113.1, monitors: [web]}
  - {name: server-telecom, endpoint: 203.0.113.2, monitors: [web]}
  - {name: server-unicom, endpoint: 203.0.113.3, monitors: [web]}

pools:
  - name: Servers
    policy: source_nearest
    addresses:
      - {address: server-mobile, lines: [mobile, default]}
      - {address: server-telecom, lines: [telecom, default]}
      - {address: server-unicom, lines: [unicom, default]}

access_domains:
  - {name: www.example.com, ttl: 10, enabled: true, pools: [Servers]}
