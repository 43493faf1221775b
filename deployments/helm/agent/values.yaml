# The region's name, as registered with the coordinators.
region: ""

# The gRPC addresses of all coordinators.
coordinators: []
#  - quorate-0.quorate.default.svc:7600

# The region's Redis, of version 7 or later, as a URL: redis://HOST:6379. To try it out, `built-in` starts one
# that loses its data when its pod is replaced. A URL with a password belongs in a secret: see `settings`.
redis: ""
# Changing these restarts the built-in Redis, so set them when you install. On a busy node, it needs `resources`.
builtInRedis:
  image: redis:8
  resources: {}
  #  requests: {cpu: 250m, memory: 128Mi}

# The secret with the certificate for the coordinators: tls.crt, tls.key and ca.crt. Without it (""), the
# coordinators must have none either.
certificates: quorate-agent
# A ConfigMap whose ca.crt has the CAs to trust, instead of the ca.crt in the Secret. Setting it restarts the pods, and
# changes of the ConfigMap do not. See docs/kubernetes.md#replace-the-ca.
trustedCAs: ""
# Revoked identities or serial numbers, like [operator/ann, serial=4F1C9A]. Setting it for the first time restarts the
# pods, and later changes do not, so begin with [].
revoked: null

replicas: 2
# true ignores `replicas`, and leaves their number to your HorizontalPodAutoscaler or to `kubectl scale`.
# The switch keeps the running pods. Argo CD renders charts without seeing the cluster, so there it can scale to one pod:
# for a running release, have it ignore /spec/replicas instead, with RespectIgnoreDifferences=true.
# With Helm 4, a rollback to a revision from before the autoscaler first acted needs --force-conflicts, and restores
# that revision's number of pods.
autoscaled: false
# How long a new agent is ready before a rollout stops an old one. Gateways that use the headless Service must have found
# it by then: CoreDNS often caches for 30 s, and Envoy asks every 5 s. Without such gateways, 0 is safe.
minReadySeconds: 40

image: ""     # default: ghcr.io/quorate/quorate in the version of this chart
# A memory limit also sets GOMEMLIMIT, to 90 % of it. Set no CPU limit: see docs/kubernetes.md#resources.
resources:
  requests: {cpu: "1", memory: 256Mi}

# true upgrades without checking that the new agents would reach a coordinator. The coordinators' values.yaml says
# what the check needs.
skipUpgradeCheck: false

# Restricts who may connect to the agents. The lists take NetworkPolicy peers. The built-in Redis always has a policy.
networkPolicy:
  enabled: false
  clients: []      # for HTTP and gRPC; empty admits everybody
  monitoring: []   # for the admin port; empty admits nobody
  #  - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

# For the Prometheus Operator, with the labels that your Prometheus selects. The coordinators' chart has the alerts.
# Without the operator, scrape the pods' `admin` port, with their app.kubernetes.io/name as the job, and honor_labels.
podMonitor: {enabled: false, labels: {}}

# Other settings of quorate-agent, by the names in deployments/agent.yaml. For a first week without denials, add
# `shadow_mode: true`. Reference passwords and tokens in your own Secrets, by name and key.
# Quote names and passwords, because Helm reads `no` as a boolean and `0123` as octal. Kubernetes expands $(NAME) and $$.
settings:
  # redis: {name: redis, key: url}
  # redis_password: {name: redis, key: password}
  # client_token: {name: quorate-clients, key: token}   # costs for rules that bill need it, and so do refunds
  # trusted_proxies: [10.0.0.0/8, 192.168.0.0/16]
  log_format: json
  drain_delay: 5s     # until Kubernetes sends no more requests

# Extra environment variables and volumes, in the format of a pod spec.
extraEnv: []
#  - {name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "http://collector.monitoring:4318"}
extraVolumes: []
#  - {name: redis-ca, secret: {secretName: redis-ca}}
extraVolumeMounts: []
#  - {name: redis-ca, mountPath: /redis-ca, readOnly: true}

# These are passed to the pod spec unchanged.
imagePullSecrets: []
#  - {name: registry}
serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
podAnnotations: {}
podLabels: {}
