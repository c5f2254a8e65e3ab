"""What Alibaba Cloud DNS and DNSPod have in common: records that belong to a line, in responses and in tables."""
