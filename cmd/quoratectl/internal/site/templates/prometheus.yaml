# What Prometheus needs to watch this cluster. Put the two files of targets and deployments/prometheus/alerts.yaml
# beside it. The alerts and the dashboard rely on the names of the jobs, and on honor_labels.
rule_files: [alerts.yaml]

scrape_configs:
  - job_name: quorate-coordinator
    honor_labels: true
    scrape_interval: 15s
    file_sd_configs: [{files: [quorate-coordinators.yaml]}]
  - job_name: quorate-agent
    honor_labels: true
    scrape_interval: 15s
    file_sd_configs: [{files: [quorate-agents.yaml]}]
