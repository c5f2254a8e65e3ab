"""Alibaba Cloud GTM 3.0: access domains, pools, addresses and monitor templates, which trunkline has too."""
