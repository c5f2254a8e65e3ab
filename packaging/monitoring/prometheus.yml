# What a Prometheus configuration needs for trunkline. Nodes that share documents belong to one job. For others add a job
# whose name begins with "trunkline", too.
rule_files:
  - alerts.yml

scrape_configs:
  - job_name: trunkline
    scrape_interval: 15s
    static_configs:
      - targets: ["127.0.0.1:8300"]  # the node on this machine; for each other node, the address of its --metrics
