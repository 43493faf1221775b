# How many coordinators run. A new cluster begins with the first 3 at most. Admit others with
# `quoratectl cluster add`. The others find a restarted pod when DNS caches expire, so lowering CoreDNS's `ttl` from 30
# to 5 seconds shortens every restart.
replicas: 3

# The regions of a new cluster and their weights; later use `quoratectl regions`.
regions: {}
#  us: 1
#  eu: 1

# Rule documents by file name. Without any, use `quoratectl rules apply`. If the coordinators are in several Kubernetes
# clusters, change them in all of these, in an upgrade that changes nothing else.
rules: {}
# true takes the rules from Envoy Gateway instead. Then install this chart in the namespace of Envoy Gateway.
# Coordinators in several Kubernetes clusters need `xds` instead: see docs/envoy-gateway.md.
envoyGateway: false
# More xDS servers for the rules, or all of them. In a conflict the first one wins, so name them in the same order everywhere.
xds: []
#  - address: envoy-gateway.eu.example.com:18001   # Envoy Gateway in another Kubernetes cluster
#    serverName: envoy-gateway                     # the name in its certificate
#    certificates: envoy-rate-limit-eu             # a secret with tls.crt, tls.key and ca.crt: a copy of envoy-rate-limit from there
#  - address: ai-gateway-controller.envoy-ai-gateway-system:18002
#    node: envoy-ai-gateway-ratelimit
#    # For all its limits; also algorithm, enforcement, hash_value, on_disconnect and on_store_failure.
#    quota: {costs: after, quota_groups: "false"}
# The enforcement of the limits from Envoy Gateway, and from each xDS server whose `quota` names none: strict (the
# default), local_first or per_region. Take local_first if they limit your own clients, so that a failover denies nobody.
enforcement: ""
# When the costs of those limits arrive. Set after if a policy has `cost.response`, and for Envoy AI Gateway, so that a
# cost counts in full even if it is denied. With before, a denied request costs nothing.
costs: ""
# The values of those limits, such as API keys, are counted under their digests, except for IP addresses. false keeps
# them readable. true also hashes those that the cluster already counts in plain text. A change restarts their counters.
hashValues: null

# The secret with the certificates. Without it (""), the chart sets `insecure`, and anyone who can reach a
# coordinator can change all limits.
certificates: quorate-certificates
# Standard TLS Secrets (tls.crt, tls.key and ca.crt), as cert-manager makes them. They replace `certificates`.
tlsSecrets:
  nodes: []      # one for each pod, in order, like [quorate-0-tls, quorate-1-tls, quorate-2-tls]
  operator: ""   # for quoratectl, backups and the upgrade check. The coordinators trust its ca.crt
# A ConfigMap whose ca.crt has the CAs to trust, instead of the ca.crt in the Secret. Setting it restarts the pods, and
# changes of the ConfigMap do not. See docs/kubernetes.md#replace-the-ca.
trustedCAs: ""
# Revoked identities or serial numbers, like [operator/ann, serial=4F1C9A]. Setting it for the first time restarts the
# pods, and later changes do not, so begin with [].
revoked: null

# To expose the coordinators outside this Kubernetes cluster: their DNS domain. Each
# gets a load balancer, which must have the name POD.DOMAIN in DNS. External-dns reads that from an annotation.
domain: ""
# More annotations of the load balancers, for example to keep them inside of your network.
loadBalancerAnnotations: {}

# If the coordinators are in several Kubernetes clusters: the pods of all of them, the same list everywhere.
nodes: []
#  - us-0

image: ""     # default: ghcr.io/quorate/quorate in the version of this chart
storage: 5Gi
storageClass: ""     # default: that of the Kubernetes cluster
# The request is for 50,000 accounts. A customer has one for each budget or meter, and keeps it for four periods after
# leaving: 50,000 new users a month need 2Gi or more. See docs/capacity.md#memory-sizing.
# A memory limit also sets GOMEMLIMIT, to 90 % of it. Set no CPU limit: see docs/kubernetes.md#resources.
resources:
  requests: {cpu: "2", memory: 512Mi}

# Backups on a schedule. They need a claim, an upload, or both.
backup:
  schedule: ""     # like "0 * * * *" for every hour
  # A PersistentVolumeClaim of yours, which keeps the newest backups.
  claim: ""
  keep: 48
  # A container that runs after each backup. It finds the files in /backups, and runs as user 65532.
  upload: {}
  #  image: amazon/aws-cli
  #  args: [s3, sync, /backups, "s3://my-backups/quorate"]
  volumes: []      # for the volumeMounts of that container
  affinity: {}     # the backup's pod does not get that of the coordinators
  resources:
    requests: {cpu: 250m, memory: 128Mi}

# true lets new coordinators wait for a backup of a lost cluster: see docs/kubernetes.md#restore.
restore: false

# Stops all coordinators, and makes one the only member of the cluster: see docs/kubernetes.md#quorum-is-lost.
# Helm refuses while a coordinator still knows a leader, unless `skipUpgradeCheck` is true. Tools that only render the
# chart, such as Argo CD, skip that check.
recover:
  node: ""   # the surviving pod
  lost: []   # lost nodes in other Kubernetes clusters, whose load balancers still accept connections

# true upgrades without checking that the cluster is healthy and that `rules` are valid. You also need it to change the
# coordinators' addresses or CA. The check is the Job RELEASE-check, and Helm 4 prints why it has failed. It needs your
# `serviceAccountName` to exist already. In a service mesh it needs native sidecars, or it never ends. Nothing is checked
# at an install, a restore or Argo CD's first sync.
skipUpgradeCheck: false

# Restricts who may connect to the coordinators, besides the pods of this release. The lists take NetworkPolicy peers.
# Include the pods with app.kubernetes.io/name=quorate-check in `clients`, or upgrades of agents fail. Policies of your own
# must let those pods reach DNS and port 7600.
networkPolicy:
  enabled: false
  clients: []      # agents, operators, billing systems and, with `domain`, all coordinators; empty admits everybody
  monitoring: []   # for the admin port; empty admits nobody
  #  - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

# For the Prometheus Operator, with the labels that your Prometheus selects. The alerts also cover the agents.
# Without the operator, scrape the pods' `admin` port, with their app.kubernetes.io/name as the job, and honor_labels.
podMonitor: {enabled: false, labels: {}}
prometheusRule: {enabled: false, labels: {}}

# Other settings of quorate-coordinator, by the names in deployments/coordinator.yaml. They replace what the chart sets.
# Reference your own Secrets by name and key.
# Quote names and passwords, because Helm reads `no` as a boolean and `0123` as octal. Kubernetes expands $(NAME) and $$.
settings:
  # api_addr: ":7690"     # the billing API, behind the service RELEASE-api
  # webhook_url: https://billing.example.com/quorate
  # webhook_events: [threshold.reached, customer.refused]
  # webhook_secret: {name: quorate-webhook, key: secret}
  log_format: json

# Extra environment variables and volumes, in the format of a pod spec.
extraEnv: []
#  - {name: ZONEINFO, value: /zones}
extraVolumes: []
#  - {name: zones, hostPath: {path: /usr/share/zoneinfo}}
extraVolumeMounts: []
#  - {name: zones, mountPath: /zones, readOnly: true}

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
