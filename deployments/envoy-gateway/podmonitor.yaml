# Lets the Prometheus Operator scrape the agents that Envoy Gateway runs. Add the labels that your Prometheus selects.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorate-agent
spec:
  selector: {matchLabels: {app.kubernetes.io/name: envoy-ratelimit}}
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      honorLabels: true # or a target's label `region` would replace quorate's
      relabelings:
        - {targetLabel: job, replacement: quorate-agent} # the alerts select on it
