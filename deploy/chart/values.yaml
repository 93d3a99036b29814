# docs/deployment.md, "Kubernetes", describes the first installation.

# Pods that run `felix server`: a control-plane member and a broker each. Pod N-1 reads the Secret
# RELEASE-node-N, which holds the directory node-N of `felix cluster init`. With its
# `--kafka`, the pods also serve Kafka clients on port 9092.
server:
  # For new releases. Changing it later replaces the pods, and their data is not migrated.
  enabled: false
  image: felix-broker:0.12.0
  # The number of hosts given to `felix cluster init` and `felix cluster add`.
  replicas: 3
  # Broker processes of each pod. Request two cores and 2Gi for each of several.
  workers: 1
  # After lowering `workers`, keep its earlier value here until the surplus workers are retired:
  # the Services need their ports until then.
  previousWorkers: 1
  storage: 20Gi
  # Further settings of both processes, such as FELIX_LOG: warn.
  env: {}
  resources:
    requests: { cpu: "1", memory: 1280Mi }
  # Longer than twice FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: the two processes drain in turn.
  terminationGracePeriodSeconds: 60

# Refuse `helm upgrade` unless every pod is ready within two minutes.
checkBeforeUpgrade: true

# For an upgrade that has failed with "Duplicate value": change nothing, and print the commands that
# set the ports.
printPortCommands: false

# Limit each server or broker to the memory that it requests, unless its `resources` have a limit.
# Without a limit, a broker sizes its budgets by the memory of the whole node.
limitMemory: true

# These apply to every pod, including that of the upgrade check.
imagePullSecrets: []
nodeSelector: {}
tolerations: []
affinity: {}
# Prometheus also needs a credential: see docs/deployment.md, "Monitor the pods".
podAnnotations: {}

# Storage class of all volumes; empty: the cluster's default.
storageClass: ""

# The rest is for separate control planes and brokers, and is ignored with `server.enabled`.

# Secret with `tls.crt`, `tls.key` and `ca.crt`, and with `peer.token` and `bootstrap.token`.
secret: felix
# Secret with `RELEASE-broker-N.token` and `RELEASE-broker-N.token.refresh` of each broker; brokers
# wait for it.
tokens: felix-tokens

# true for the first installation only: creates the Raft group, and lets `felix bootstrap` add an
# administrator. If it stays true, control planes that lost their disks create a second cluster.
found: false

controlplane:
  image: felix-controlplane:0.12.0
  # Odd, and not to be changed afterwards.
  replicas: 3
  storage: 2Gi
  # Further settings, as FELIX_LOG: warn.
  env: {}
  resources:
    requests: { cpu: 100m, memory: 256Mi }

broker:
  image: felix-broker:0.12.0
  replicas: 3
  # Serve Kafka clients on port 9092.
  kafka: false
  storage: 20Gi
  env: {}
  resources:
    requests: { cpu: "1", memory: 1Gi }

# Longer than FELIX_SHUTDOWN_PREDRAIN_MS and FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS together.
terminationGracePeriodSeconds: 40
