# One broker. Its folder ./broker has the keys, the catalog and, once it runs, the data;
# docs/deployment.md explains how to fill it. FELIX_USER is the owner of that folder. FELIX_PORT
# is the port on the host; change it on macOS, where AirPlay uses 5000.

services:
  broker:
    image: felix-broker
    build: { context: .., dockerfile: deploy/Dockerfile }
    user: ${FELIX_USER:-1000:1000}
    environment:
      FELIX_CATALOG_FILE: /var/lib/felix/catalog.yml
      FELIX_DURABLE_FSYNC_MODE: shared
      FELIX_JWKS_FILE: /var/lib/felix/jwks.json
      FELIX_TLS_CERT: /var/lib/felix/broker.pem
      FELIX_TLS_KEY: /var/lib/felix/broker_key.pem
    volumes: ["./broker:/var/lib/felix"]
    ports:
      - ${FELIX_PORT:-5000}:5000/udp
      - ${FELIX_PORT:-5000}:5000/tcp
      - 127.0.0.1:8080:8080
    restart: unless-stopped
    # Longer than FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS.
    stop_grace_period: 40s
