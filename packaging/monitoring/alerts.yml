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
      # cause one alert. A problem is left out if another rule has an alert with its `code`.
      - alert: TrunklineProblem
        expr: |
          (
            trunkline_problem_info{shared="false"}
              or max by (job, code, kind, severity) (trunkline_problem_info{shared="true"})
          ) unless on (job, code) ALERTS{alertname=~"Trunkline.+", alertname!="TrunklineProblem"}
        for: 1m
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

  # One failure is one series of trunkline_problem_names, and so one alert for all nodes of the job. The metric has
  # the severity. It has no series for drains and silenced failures.
  - name: trunkline-answers
    rules:
      - alert: TrunklineNamesDown
        expr: max by (job, kind, severity, code, name) (trunkline_problem_names{kind=~"outage|disabled_names"})
        for: 1m
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: >-
            {{ if eq $labels.kind "outage" }}No working server{{ else }}Disabled, but still queried{{ end }}:
            {{ or $labels.name "further names" }}{{ if gt $value 1.0 }} ({{ $value }} names){{ end }}
          description: "`trunkline status` says which users are affected, and why."

      # TrunklineBrakeHolds reports the failing servers that the brake keeps in answers.
      - alert: TrunklineServerProblem
        expr: |
          max by (job, kind, severity, code, name, server) (
            trunkline_problem_names{kind!~"outage|disabled_names"} unless (
              trunkline_problem_names{kind="failing_server", code=""} and on (job) trunkline_problem{code="brake"}))
        for: 1m
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: >-
            {{ if eq $labels.kind "failing_server" }}Users get a failing server
            {{- else if eq $labels.kind "failover" }}Users have left a failed server
            {{- else if eq $labels.kind "flapping" }}A server keeps failing and recovering
            {{- else if eq $labels.kind "spare" }}A spare server or pool has failed
            {{- else }}The problem {{ $labels.code }}{{ end }}
            {{- with $labels.server }} ({{ . }}){{ end }}
            {{- with $labels.name }}: {{ . }}{{ end }}{{ if gt $value 1.0 }} ({{ $value }} names){{ end }}
          description: "`trunkline status` returns the cause."

      - alert: TrunklineBrakeHolds
        expr: max by (job, code) (trunkline_problem{code="brake"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook: docs/troubleshooting.md#what-is-wrong-now
          summary: The brake keeps failed servers from being taken out of answers
          description: "`trunkline status` returns the reason."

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
