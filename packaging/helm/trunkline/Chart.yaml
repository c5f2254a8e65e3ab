apiVersion: v2
name: trunkline
description: A Global Traffic Manager, which is authoritative DNS with health checks and failover
type: application
version: 0.2.0-dev.0
appVersion: "0.2.0-dev.0"
kubeVersion: ">=1.26.0-0"  # a load balancer for UDP and TCP at once
