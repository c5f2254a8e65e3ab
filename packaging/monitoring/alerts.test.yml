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
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 1x60}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 1x60}
      - {series: 'trunkline_pool_available{job="trunkline", instance="ns1", pool="Global"}', values: 1x60}
      - {series: 'trunkline_pool_enabled{job="trunkline", instance="ns1", pool="Global"}', values: 1x60}
      - {series: 'trunkline_address_up{job="trunkline", instance="ns1", address="a"}', values: 1x60}
      - {series: 'trunkline_address_enabled{job="trunkline", instance="ns1", address="a"}', values: 1x60}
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
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: what an operator took out of service causes no alert
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 0x60}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 0x60}
      - {series: 'trunkline_pool_available{job="trunkline", instance="ns1", pool="Global"}', values: 0x60}
      - {series: 'trunkline_pool_enabled{job="trunkline", instance="ns1", pool="Global"}', values: 0x60}
      - {series: 'trunkline_address_up{job="trunkline", instance="ns1", address="a"}', values: 0x60}
      - {series: 'trunkline_address_enabled{job="trunkline", instance="ns1", address="a"}', values: 0x60}
    promql_expr_test:
      - eval_time: 50m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a process that ended
    interval: 1m
    input_series:
      - *ready
      - {series: 'up{job="trunkline", instance="ns1"}', values: 1x4 0x10}
    promql_expr_test:
      - eval_time: 5m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 7m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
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
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 2m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNotReady", instance="ns1"}', value: 1}

  - name: a start that does not end
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_stale{job="trunkline", instance="ns1"}', values: 1x10}
    promql_expr_test:
      - eval_time: 1m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 3m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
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
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 6m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineChangeNotApplied", instance="ns1"}', value: 1}

  - name: an internal error in the engine
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_failed_total{job="trunkline", instance="ns1"}', values: 0x5 1x30}
    promql_expr_test:
      - eval_time: 7m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineInternalErrors", instance="ns1"}', value: 1}
      - eval_time: 25m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: two per cent of the answers are SERVFAIL
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="udp", code="NOERROR"}', values: 0+98x30}
      - {series: 'trunkline_dns_responses_total{job="trunkline", instance="ns1", transport="tcp", code="SERVFAIL"}', values: 0+2x30}
    promql_expr_test:
      - eval_time: 15m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineServerFailures", instance="ns1"}', value: 1}

  - name: a flood
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_dns_limited_total{job="trunkline", instance="ns1", how="dropped"}', values: 0+6000x30}
    promql_expr_test:
      - eval_time: 15m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineRateLimited", instance="ns1"}', value: 1}

  - name: a line table of 400 days
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_line_table_age_seconds{job="trunkline", instance="ns1"}', values: 34560000x70}
    promql_expr_test:
      - eval_time: 65m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineLineTableOld", instance="ns1"}', value: 1}

  - name: a server is down, seen by two nodes, and with it a pool and two access domains
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_address_up{job="trunkline", instance="ns1", address="a"}', values: 0x10}
      - {series: 'trunkline_address_enabled{job="trunkline", instance="ns1", address="a"}', values: 1x10}
      - {series: 'trunkline_pool_available{job="trunkline", instance="ns1", pool="Global"}', values: 0x10}
      - {series: 'trunkline_pool_enabled{job="trunkline", instance="ns1", pool="Global"}', values: 1x10}
      - {series: 'trunkline_address_up{job="trunkline", instance="ns2", address="a"}', values: 0x10}
      - {series: 'trunkline_address_enabled{job="trunkline", instance="ns2", address="a"}', values: 1x10}
      - {series: 'trunkline_pool_available{job="trunkline", instance="ns2", pool="Global"}', values: 0x10}
      - {series: 'trunkline_pool_enabled{job="trunkline", instance="ns2", pool="Global"}', values: 1x10}
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 0x10}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns1", name="www.example.com", type="A"}', values: 1x10}
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns1", name="api.example.com", type="A"}', values: 0x10}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns1", name="api.example.com", type="A"}', values: 1x10}
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns2", name="www.example.com", type="A"}', values: 0x10}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns2", name="www.example.com", type="A"}', values: 1x10}
      - {series: 'trunkline_access_domain_available{job="trunkline", instance="ns2", name="api.example.com", type="A"}', values: 0x10}
      - {series: 'trunkline_access_domain_enabled{job="trunkline", instance="ns2", name="api.example.com", type="A"}', values: 1x10}
    promql_expr_test:
      - eval_time: 2m
        expr: max by (alertname, instance, address, pool, node, code) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineAccessDomainsUnavailable"}', value: 1}
          - {labels: '{alertname="TrunklinePoolUnavailable", pool="Global"}', value: 1}
          - {labels: '{alertname="TrunklineAddressDown", address="a"}', value: 1}
    alert_rule_test:
      - eval_time: 2m
        alertname: TrunklineAccessDomainsUnavailable
        exp_alerts:
          - exp_labels: {job: trunkline, severity: critical}
            exp_annotations:
              runbook: docs/troubleshooting.md#what-is-wrong-now
              summary: 2 access domains have no available pool
              description: "They answer with their fallback. Some of them: api.example.com/A www.example.com/A "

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
        expr: max by (alertname, instance, address, pool, node, code, severity) (ALERTS{alertstate="firing"})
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
        expr: max by (alertname, instance, address, pool, node, code, severity) (ALERTS{alertstate="firing"})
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
        expr: max by (alertname, instance, address, pool, node, code, severity) (ALERTS{alertstate="firing"})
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
        expr: max by (alertname, instance, address, pool, node, code, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineSeveralPrimaries", code="second_primary", severity="critical"}', value: 1}

  - name: names that are down for one line, and a flapping server
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_names_down{job="trunkline", instance="ns1"}', values: 19x10}
      - {series: 'trunkline_access_domains{job="trunkline", instance="ns1", state="unavailable"}', values: 0x10}
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="flapping", severity="warning"}', values: 1x10}
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="failing_server", severity="critical"}', values: 0x10}
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="drain", severity="planned"}', values: 1x10}
    promql_expr_test:
      - eval_time: 2m
        expr: max by (alertname, kind) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineNamesDown"}', value: 1}
          - {labels: '{alertname="TrunklineServerProblem", kind="flapping"}', value: 1}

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

  - name: users get a failing server, and another one is flapping
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="failing_server", severity="critical"}', values: 1x20}
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="flapping", severity="warning"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, code, kind, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineServerProblem", kind="failing_server", severity="critical"}', value: 1}
          - {labels: '{alertname="TrunklineServerProblem", kind="flapping", severity="warning"}', value: 1}

  - name: a brake that holds, beside a node problem that is a warning
    interval: 1m
    input_series:
      - *ready
      - {series: 'trunkline_problems{job="trunkline", instance="ns1", kind="node", severity="critical"}', values: 1x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="brake"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="brake", kind="node", severity="critical", shared="true"}', values: 1x20}
      - {series: 'trunkline_problem{job="trunkline", instance="ns1", code="dnstap"}', values: 1x20}
      - {series: 'trunkline_problem_info{job="trunkline", instance="ns1", code="dnstap", kind="dnstap", severity="warning", shared="false"}', values: 1x20}
    promql_expr_test:
      - eval_time: 10m
        expr: max by (alertname, instance, code, kind, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TrunklineBrakeHolds", code="brake", severity="critical"}', value: 1}
          - {labels: '{alertname="TrunklineProblem", instance="ns1", code="dnstap", kind="dnstap", severity="warning"}', value: 1}
