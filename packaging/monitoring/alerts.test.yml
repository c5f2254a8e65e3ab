# For each alert of alerts.yml, series that cause it. To run: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a node that works causes no alert
    interval: 1m
    input_series:
      - {series: 'up{job="trunkline", instance="ns1"}', values: 1x60}
      - &ready {series: 'trunkline_ready{job="trunkline", instance="ns1"}', values: 1x120}
      - {series: 'trunkline_stale{job="trunkline", instance="ns1"}', values: 0x60}
      - {series: 'trunkline_revision{job="trunkline", instance="ns1"}', values: 5+1x60}
      - {series: 'trunkline_store_revision{job="trunkline", instance="ns1"}', values: 5+1x60}
      - {series: 'trunkline_dns_failed_total{job="trunkline", instance="ns1"}', values: 3x60}
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="udp", code="NOERROR"}', values: 0+60000x60}
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="udp", code="SERVFAIL"}', values: 0+60x60}
      - {series: 'trunkline_dns_limited_total{job="trunkline", instance="ns1", how="dropped"}', values: 0+60x60}
      - {series: 'trunkline_line_table_age_seconds{job="trunkline", instance="ns1"}', values: 86400x60}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns1"}', values: 1x60}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns1"}', values: 5+1x60}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns1"}', values: 77x60}
      - {series: 'trunkline_node_info{job="trunkline", instance="ns1", node="ns1", role="primary", version="1"}', values: 1x60}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns2"}', values: 1x60}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns2"}', values: 5+1x60}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns2"}', values: 77x60}
      - {series: 'trunkline_node_info{job="trunkline", instance="ns1", node="ns2", role="replica", version="1"}', values: 1x60}
    promql_expr_test:
      - eval_time: 50m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a process that ended
    interval: 1m
    input_series:
      - *ready
      - {series: 'up{job="trunkline", instance="ns1"}', values: 1x4 0x10}
    promql_expr_test:
      - eval_time: 5m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 7m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNoMetrics", instance="ns1"}', value: 1}

  - name: pods that fail, and then disappear
    interval: 1m
    input_series:
      - {series: 'up{job="kubernetes-pods", app_kubernetes_io_name="trunkline", instance="gtm-0"}', values: 1 0x3 stale}
      - {series: 'up{job="kubernetes-pods", app_kubernetes_io_name="shop", instance="shop-0"}', values: 0x10}
      - {series: 'trunkline_ready{job="kubernetes-pods", instance="gtm-0"}', values: 1 stale}
    promql_expr_test:
      - eval_time: 2m
        expr: max by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNoMetrics", instance="gtm-0"}', value: 1}
      - eval_time: 8m
        expr: max by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNoNodes"}', value: 1}

  - name: a node that does not answer
    interval: 1m
    input_series:
      - {series: 'trunkline_ready{job="trunkline", instance="ns1"}', values: 0x10}
    promql_expr_test:
      - eval_time: 0m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 2m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNotReady", instance="ns1"}', value: 1}

  - name: a start that does not end
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_stale{job="trunkline", instance="ns1"}', values: 1x10}
    promql_expr_test:
      - eval_time: 1m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 3m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineStale", instance="ns1"}', value: 1}

  - name: a change that is not in effect
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_revision{job="trunkline", instance="ns1"}', values: 7x10}
      - {series: 'trunkline_store_revision{job="trunkline", instance="ns1"}', values: 8x10}
    promql_expr_test:
      - eval_time: 4m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 6m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineChangeNotApplied", instance="ns1"}', value: 1}

  - name: an internal error in the engine
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_failed_total{job="trunkline", instance="ns1"}', values: 0x5 1x30}
    promql_expr_test:
      - eval_time: 7m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineInternalErrors", instance="ns1"}', value: 1}
      - eval_time: 25m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: two per cent of the answers are SERVFAIL
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="udp", code="NOERROR"}', values: 0+98x30}
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="tcp", code="SERVFAIL"}', values: 0+2x30}
    promql_expr_test:
      - eval_time: 15m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineServerFailures", instance="ns1"}', value: 1}

  - name: a flood
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_limited_total{job="trunkline", instance="ns1", how="dropped"}', values: 0+6000x30}
    promql_expr_test:
      - eval_time: 15m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineRateLimited", instance="ns1"}', value: 1}

  - name: a line table of 400 days
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_line_table_age_seconds{job="trunkline", instance="ns1"}', values: 34560000x70}
    promql_expr_test:
      - eval_time: 65m
        expr: max by (alertname, instance, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineLineTableOld", instance="ns1"}', value: 1}

  - name: two names without a server, seen by two nodes, and a disabled name
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="outage", severity="critical", name="api.example.com", server="a"}', values: 2x10}
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns2", kind="outage", severity="critical", name="api.example.com", server="b"}', values: 2x10}
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="disabled_names", severity="critical", code="disabled_names", name="old.example.com"}', values: 1x10}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="disabled_names", kind="disabled_names", severity="critical", shared="false"}', values: 1x10}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNamesDown", severity="critical"}', value: 2}
    alert_rule_test:
      - eval_time: 5m
        alertname: TrunklineNamesDown
        exp_alerts:
          - exp_labels: {job: trunkline, kind: outage, severity: critical, name: api.example.com}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: "No working server: api.example.com (2 names)"
              description: "`trunkline status` says which users are affected, and why."
          - exp_labels: {job: trunkline, kind: disabled_names, severity: critical, code: disabled_names, name: old.example.com}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: "Disabled, but still queried: old.example.com"
              description: "`trunkline status` says which users are affected, and why."

  - name: an unreachable node, whose revision and answers are old
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns1"}', values: 1x20}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns2"}', values: 0x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns1"}', values: 9x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns2"}', values: 8x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns1"}', values: 77x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns2"}', values: 78x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="node_unreachable"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="node_unreachable", kind="node", severity="critical", shared="false"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, node, code, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNodeUnreachable", node="ns2", code="node_unreachable", severity="critical"}', value: 1}

  - name: a node that does not follow
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns1"}', values: 1x20}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns2"}', values: 1x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns1"}', values: 9x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns2"}', values: 8x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns1"}', values: 77x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns2"}', values: 78x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="node_lags"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="node_lags", kind="node", severity="critical", shared="false"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, node, code, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNodeBehind", node="ns2", code="node_lags", severity="critical"}', value: 1}

  - name: nodes that answer differently
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns1"}', values: 1x20}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns2"}', values: 1x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns1"}', values: 9x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns2"}', values: 9x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns1"}', values: 77x20}
      - {series: 'trunkline_node_answers{job="trunkline", instance="ns1", node="ns2"}', values: 78x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="node_differs"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="node_differs", kind="node", severity="critical", shared="false"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, node, code, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNodesDiffer", code="node_differs", severity="critical"}', value: 1}

  - name: two primaries that cannot reach each other
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_node_info{job="trunkline", instance="ns1", node="ns1", role="primary", version="1"}', values: 1x10}
      - {series: 'trunkline_node_info{job="trunkline", instance="ns1", node="ns2", role="primary", version="1"}', values: 1x10}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="second_primary"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="second_primary", kind="node", severity="critical", shared="false"}', values: 1x20}
    promql_expr_test:
      - eval_time: 2m
        expr: max by (alertname, instance, node, code, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineSeveralPrimaries", code="second_primary", severity="critical"}', value: 1}

  - name: a store that cannot be read, and so makes the node stale
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="store"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="store", kind="node", severity="critical", shared="false"}', values: 1x20}
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="node", severity="critical"}', values: 1x20}
      - {series: 'trunkline_stale{job="trunkline", instance="ns1"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, code, kind, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineProblem", instance="ns1", code="store", kind="node", severity="critical"}', value: 1}

  - name: a held rollout, which two nodes report, and which leaves one of them behind
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="rollout"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="rollout", kind="node", severity="critical", shared="true"}', values: 1x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns2", code="rollout"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns2", code="rollout", kind="node", severity="critical", shared="true"}', values: 1x20}
      - {series: 'trunkline_revision{job="trunkline", instance="ns2"}', values: 8x20}
      - {series: 'trunkline_store_revision{job="trunkline", instance="ns2"}', values: 9x20}
      - {series: 'trunkline_node_reachable{job="trunkline", instance="ns1", node="ns2"}', values: 1x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns1"}', values: 9x20}
      - {series: 'trunkline_node_revision{job="trunkline", instance="ns1", node="ns2"}', values: 8x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, code, kind, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineProblem", code="rollout", kind="node", severity="critical"}', value: 1}

  - name: a page fails, a name has failed over, and a server is flapping
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="failing_server", severity="critical", code="shared_name_fails", name="pay.example.com"}', values: 1x10}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="shared_name_fails", kind="failing_server", severity="critical", shared="true"}', values: 1x10}
      - {series: 'trunkline_names_down{job="trunkline", instance="ns1"}', values: 1x10}
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="failover", severity="warning", name="www.example.com", server="a"}', values: 19x10}
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="flapping", severity="warning", server="b"}', values: 0x10}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineServerProblem", severity="critical"}', value: 1}
          - {labels: '{alertname="TrunklineServerProblem", severity="warning"}', value: 2}
    alert_rule_test:
      - eval_time: 5m
        alertname: TrunklineServerProblem
        exp_alerts:
          - exp_labels: {job: trunkline, kind: failing_server, severity: critical, code: shared_name_fails, name: pay.example.com}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: "Users get a failing server: pay.example.com"
              description: "`trunkline status` returns the cause."
          - exp_labels: {job: trunkline, kind: failover, severity: warning, name: www.example.com, server: a}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: "Users have left a failed server (a): www.example.com (19 names)"
              description: "`trunkline status` returns the cause."
          - exp_labels: {job: trunkline, kind: flapping, severity: warning, server: b}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: "A server keeps failing and recovering (b)"
              description: "`trunkline status` returns the cause."

  - name: a brake that keeps a failed server, beside a node problem that is a warning
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="brake"}', values: 1x10}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="brake", kind="node", severity="critical", shared="true"}', values: 1x10}
      - {series: 'trunkline_problem_names{job="trunkline", instance="ns1", kind="failing_server", severity="critical", name="www.example.com", server="a"}', values: 1x10}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="dnstap", kind="dnstap", severity="warning", shared="false"}', values: 1x10}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineBrakeHolds", severity="critical"}', value: 1}
          - {labels: '{alertname="TrunklineProblem", severity="warning"}', value: 1}
