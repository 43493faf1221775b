# Traefik asks the agent of its region (port 8080) before it passes a request on. The agent counts by user if the
# client is logged in, otherwise by address, and caps each address as a whole (rules/api.yaml).
# Its 429 goes to the client as it is. While no agent answers, clients get a 500.
# For several agents, see agents.yaml.
#
# docs/gateways.md says how to start it. Do not name it traefik.yaml: Traefik would take it for its static configuration.
http:
  middlewares:
    quorate:
      chain:
        middlewares:
          #cors - quorate-cors
          #flood - quorate-flood
          - quorate-headers
          - quorate-check
    # To let a page on another origin read a 429, uncomment the lines marked cors.
    # Traefik then sets these headers on every response, in place of the application's.
    #cors quorate-cors:
    #cors   headers:
    #cors     customResponseHeaders:
    #cors       Access-Control-Allow-Origin: https://app.example
    #cors       Access-Control-Expose-Headers: Retry-After
    # To stop a flood from one address before it reaches an agent, uncomment the lines marked flood.
    #flood quorate-flood:
    #flood   rateLimit: {average: 500, period: 1s, burst: 500}
    # The agent obeys these headers, so they must not come from the client.
    quorate-headers:
      headers:
        customRequestHeaders: {X-Envoy-Expected-Rq-Timeout-Ms: "", X-RateLimit-Explain: ""}
    quorate-check:
      forwardAuth:
        address: http://127.0.0.1:8080/v1/check?domain=api&user=header:X-User,else:anonymous=true,remote_address=client:ip&descriptor=remote_address%3Dclient:ip
        preserveRequestMethod: true # so that the agent recognizes a CORS preflight; since Traefik 3.4
  routers:
    # List quorate after your access rules, and before a retry middleware, which repeats all that follows it.
    application: {rule: "PathPrefix(`/`)", middlewares: [quorate], service: application}
  services:
    application:
      loadBalancer: {servers: [{url: "http://127.0.0.1:9000"}]}
