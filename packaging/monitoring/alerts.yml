# Prometheus alert rules for trunkline. `promtool test rules alerts.test.yml` tests them.
# `runbook` is a section of the manual, relative to trunkline's repository.
groups:
  - name: trunkline-node
    rules:
      - alert: TrunklineNoMetrics
        # Pods that are scraped by their annotations share a job with all others, but keep the chart's labels.
        expr: up{job=~"trunkline.*"} == 0 or up{app_kubernetes_io_name="trunkline"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#no-answer
          summary: "{{ $labels.instance }} does not return metrics"
          description: The process may have ended, or its API cannot be reached from Prometheus.

      - alert: TrunklineNoNodes
        expr: absent(trunkline_ready)
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#no-answer
          summary: No node of trunkline returns metrics
          description: All nodes may be down, so that none can send an alert. Or Prometheus no longer finds them.

      - alert: TrunklineNotReady
        expr: trunkline_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#no-answer
          summary: "{{ $labels.instance }} does not answer DNS queries"
          description: GET /readyz returns the reason.

      # One alert for each node problem, with the severity that `trunkline status` shows. Nodes that share a problem
      # cause one alert.
      # TrunklineNamesDown reports disabled names, and a rule with the label `code` reports the problem with that code.
      # TrunklineServerProblem reports users without a page.
      - alert: TrunklineProblem
        expr: |
          (
            trunkline_problem_info{shared="false", code!="disabled_names"}
              or max by (job, code, kind, severity) (trunkline_problem_info{shared="true", kind!="failing_server"})
          ) unless on (job, code) ALERTS{alertname=~"Trunkline.+", alertname!="TrunklineProblem"}
        for: 1m
        labels: {severity: '{{ $labels.severity }}'}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "A part of {{ or $labels.instance $labels.job }} does not work: {{ $labels.code }}"
          description: "`trunkline show` returns the cause, and what still works."

      - alert: TrunklineStale
        expr: trunkline_stale == 1 unless on (job, instance) trunkline_problem{code="store"}
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "The answers of {{ $labels.instance }} may be outdated"
          description: A start does not end. TrunklineProblem reports a store that cannot be read.

      - alert: TrunklineChangeNotApplied
        expr: |
          trunkline_store_revision != trunkline_revision
            unless on (job, instance) trunkline_problem{code=~"publishing|rollout"}
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#undo-the-last-change
          summary: "{{ $labels.instance }} does not answer from the newest configuration"
          description: "`trunkline show` returns the reason."

      - alert: TrunklineInternalErrors
        expr: increase(trunkline_dns_failed_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "Internal errors while {{ $labels.instance }} answered queries"
          description: "{{ printf \"%.0f\" $value }} queries within 10 minutes got no answer."

      - alert: TrunklineServerFailures
        expr: |
          sum by (job, instance) (rate(trunkline_dns_responses_total{code="SERVFAIL"}[5m]))
            / sum by (job, instance) (rate(trunkline_dns_responses_total[5m])) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#servfail
          summary: "{{ $labels.instance }} answers {{ humanizePercentage $value }} of all queries with SERVFAIL"

      - alert: TrunklineRateLimited
        expr: sum by (job, instance) (rate(trunkline_dns_limited_total[5m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#no-answer
          summary: "{{ $labels.instance }} limits {{ printf \"%.0f\" $value }} responses per second"
          description: There is a flood, or the limit is too low for a resolver with many users.

      - alert: TrunklineLineTableOld
        expr: trunkline_line_table_age_seconds > 365 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#wrong-answer
          summary: "The line table of {{ $labels.instance }} is {{ humanizeDuration $value }} old"
          description: Import newer data, because networks move between carriers.

  # Nodes that share a configuration agree about these, so there is one alert for all nodes of the job.
  - name: trunkline-answers
    rules:
      - alert: TrunklineAccessDomainsUnavailable
        expr: |
          count by (job) (
            max by (job, name, type) (trunkline_access_domain_available) == 0
              and max by (job, name, type) (trunkline_access_domain_enabled) == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "{{ $value }} access domains have no available pool"
          description: >-
            They answer with their fallback. Some of them:
            {{ range printf "topk(5, max by (name, type) (trunkline_access_domain_available{job=%q}) == 0
            and max by (name, type) (trunkline_access_domain_enabled{job=%q}) == 1)" $labels.job $labels.job | query | sortByLabel "name" -}}
            {{ .Labels.name }}/{{ .Labels.type }} {{ end }}

      # Names that are down only for some lines, or are disabled and still queried, are not among those above.
      - alert: TrunklineNamesDown
        expr: max by (job) (trunkline_names_down) > 0 unless on (job) trunkline_access_domains{state="unavailable"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "{{ $value }} names are down for some lines, or are disabled and still queried"
          description: "`trunkline status` names them."

      # The metric has the severity of each kind.
      - alert: TrunklineServerProblem
        expr: max by (job, kind, severity) (trunkline_problems{kind=~"failing_server|flapping"}) > 0
        for: 1m
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "{{ $value }} problems of the kind {{ $labels.kind }}"
          description: "Users get servers that fail some or all of the time. `trunkline status` names them."

      - alert: TrunklineBrakeHolds
        expr: max by (job, code) (trunkline_problem{code="brake"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: The brake keeps failed servers from being taken out of answers
          description: "`trunkline status` returns the reason."

      - alert: TrunklinePoolUnavailable
        expr: max by (job, pool) (trunkline_pool_available) == 0 and max by (job, pool) (trunkline_pool_enabled) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "Pool {{ $labels.pool }} is unavailable"
          description: Its clients get the addresses of other pools.

      - alert: TrunklineAddressDown
        expr: max by (job, address) (trunkline_address_up) == 0 and max by (job, address) (trunkline_address_enabled) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          runbook: docs/troubleshooting.md#a-server-is-wrongly-down
          summary: "Address {{ $labels.address }} is down"
          description: "`trunkline show address {{ $labels.address }}` returns the reason."

  - name: trunkline-several-nodes
    rules:
      - alert: TrunklineNodeUnreachable
        expr: min by (job, node) (trunkline_node_reachable) == 0
        for: 1m
        labels: {severity: critical, code: node_unreachable}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "Node {{ $labels.node }} cannot be reached by another node"

      - alert: TrunklineNodeBehind
        expr: |
          max by (job, node) (trunkline_node_revision and trunkline_node_reachable == 1)
            < on (job) group_left max by (job) (trunkline_node_revision)
            unless on (job) trunkline_problem{code=~"publishing|rollout"}
        for: 5m
        labels: {severity: critical, code: node_lags}
        annotations:
          runbook: docs/troubleshooting.md#wrong-answer
          summary: "Node {{ $labels.node }} answers from revision {{ $value }}, other nodes from a newer one"
          description: "`trunkline show nodes` returns the reason."

      - alert: TrunklineNodesDiffer
        expr: |
          max by (job) (trunkline_node_answers and trunkline_node_reachable == 1)
            != min by (job) (trunkline_node_answers and trunkline_node_reachable == 1)
            and max by (job) (trunkline_node_revision and trunkline_node_reachable == 1)
            == min by (job) (trunkline_node_revision and trunkline_node_reachable == 1)
        for: 5m
        labels: {severity: critical, code: node_differs}
        annotations:
          runbook: docs/troubleshooting.md#wrong-answer
          summary: Nodes give different answers at the same revision
          description: They may disagree about which servers are up, or use different line tables.

      - alert: TrunklineSeveralPrimaries
        expr: count by (job) (count by (job, node) (trunkline_node_info{role="primary"})) > 1
        for: 1m
        labels: {severity: critical, code: second_primary}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: "{{ $value }} nodes accept writes as the primary"
          description: Writes that only one of them has are lost when they reach each other again.
