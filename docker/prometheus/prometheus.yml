# Scrapes the three regions of docker/compose.yaml and loads the alerts. DeploymentTest checks that the files agree.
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
      - targets: ["us:7080", "eu:7080", "ap:7080"]
