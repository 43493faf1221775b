# Traefik asks the agent of its region (port 8080) before it passes a request on. The agent counts by user and by
# address (rules/api.yaml). Its 429 goes to the client as it is. While no agent answers, clients get a 500.
# For several agents, see agents.yaml.
#
# docs/gateways.md says how to start it. Do not name it traefik.yaml: Traefik would take it for its static configuration.
http:
  middlewares:
    quorate:
      chain: {middlewares: [quorate-headers, quorate-check]}
    # The agent obeys these headers, so they must not come from the client.
    quorate-headers:
      headers:
        customRequestHeaders: {X-Envoy-Expected-Rq-Timeout-Ms: "", X-RateLimit-Explain: ""}
    quorate-check:
      forwardAuth:
        address: http://127.0.0.1:8080/v1/check?domain=api&user=header:X-User&descriptor=remote_address%3Dclient:ip
  routers:
    # List quorate after your access rules, and before a retry middleware, which repeats all that follows it.
    application: {rule: "PathPrefix(`/`)", middlewares: [quorate], service: application}
  services:
    application:
      loadBalancer: {servers: [{url: "http://127.0.0.1:9000"}]}
