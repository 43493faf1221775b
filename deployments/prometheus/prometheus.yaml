# What Prometheus needs to watch quorate. The alerts and the dashboard know the processes by these two job names.
# By default only the machine itself can read metrics: set admin_addr and admin_hosts of coordinators and agents, and
# keep others away from that port. `quoratectl init` does that, and writes a file like this one.
# Without honor_labels, a label `region` on your targets would replace quorate's, and alerts would name the wrong region.
rule_files: [alerts.yaml]

scrape_configs:
  - job_name: quorate-coordinator
    honor_labels: true
    scrape_interval: 15s
    static_configs:
      - targets: ["coordinator-1:7680", "coordinator-2:7680", "coordinator-3:7680"]
  - job_name: quorate-agent
    honor_labels: true
    scrape_interval: 15s
    static_configs:
      - targets: ["agent-us-1:6070", "agent-eu-1:6070"]
