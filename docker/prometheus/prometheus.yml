# Scrapes the six nodes of docker/compose.yaml and loads the alerts. DeploymentTest checks that the files agree.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: likewise
    # The same admin token that the nodes use.
    authorization:
      credentials_file: /run/secrets/admin
    static_configs:
      # Each node, not the balancers: a node reports only its own metrics.
      - targets: ["us-1:7080", "us-2:7080", "eu-1:7080", "eu-2:7080", "ap-1:7080", "ap-2:7080"]
  - job_name: likewise-consumers
    # By DNS, so that there is no target, and no alert, without the profile `kafka`.
    dns_sd_configs:
      - {names: [sink], type: A, port: 9464}
