# Scrapes the six nodes of docker/compose.yaml and loads the alerts. DeploymentTest checks that the files agree.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: likewise
    # A token with the role metrics, which can call nothing else.
    authorization:
      credentials_file: /run/secrets/metrics
    static_configs:
      # Each node, not the balancers: a node reports only its own metrics.
      - targets: ["us-1:7080", "us-2:7080", "eu-1:7080", "eu-2:7080", "ap-1:7080", "ap-2:7080"]
