# The dashboard exports the metrics of the whole ring. compose.yaml mounts alerts.yml beside this file.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: torus-lab
    authorization:
      credentials_file: /secrets/api/secret
    static_configs:
      - targets: ['dashboard:8080']
