# The three machines of docs/cluster-manual.md as containers: a control plane and a broker each, with the
# folders machine-1 to machine-3 that its steps 1 and 2 make, put beside this file. Control planes
# have the addresses that the page gives to the machines, brokers 10.0.0.11 to 10.0.0.13.

x-server: &server
  user: ${FELIX_USER:-1000:1000}
  # The first service of each kind builds the image that all three run.
  pull_policy: never
  restart: unless-stopped
  # Longer than FELIX_SHUTDOWN_PREDRAIN_MS and FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS together.
  stop_grace_period: 40s

x-controlplane: &controlplane
  <<: *server
  image: felix-controlplane

x-broker: &broker
  <<: *server
  image: felix-broker

services:
  controlplane-1:
    <<: *controlplane
    build: { context: .., dockerfile: deploy/Dockerfile, target: controlplane }
    env_file: [machine-1/controlplane.env]
    volumes: ["./machine-1:/etc/felix:ro", "./machine-1/controlplane:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.1 } }
  controlplane-2:
    <<: *controlplane
    env_file: [machine-2/controlplane.env]
    volumes: ["./machine-2:/etc/felix:ro", "./machine-2/controlplane:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.2 } }
  controlplane-3:
    <<: *controlplane
    env_file: [machine-3/controlplane.env]
    volumes: ["./machine-3:/etc/felix:ro", "./machine-3/controlplane:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.3 } }
  broker-1:
    <<: *broker
    build: { context: .., dockerfile: deploy/Dockerfile }
    env_file: [machine-1/broker.env]
    environment: { FELIX_NODE_ADVERTISE_ADDR: "10.0.0.11:5001" }
    volumes: ["./machine-1:/etc/felix:ro", "./machine-1/broker:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.11 } }
  broker-2:
    <<: *broker
    env_file: [machine-2/broker.env]
    environment: { FELIX_NODE_ADVERTISE_ADDR: "10.0.0.12:5001" }
    volumes: ["./machine-2:/etc/felix:ro", "./machine-2/broker:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.12 } }
  broker-3:
    <<: *broker
    env_file: [machine-3/broker.env]
    environment: { FELIX_NODE_ADVERTISE_ADDR: "10.0.0.13:5001" }
    volumes: ["./machine-3:/etc/felix:ro", "./machine-3/broker:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.13 } }

networks:
  felix:
    ipam: { config: [{ subnet: 10.0.0.0/24, gateway: 10.0.0.254 }] }
