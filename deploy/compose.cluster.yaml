# Three servers on one machine. Each runs its directory in ./prod, which `felix cluster init` writes
# and which also holds its data; see docs/deployment.md. FELIX_USER is the owner of ./prod.

x-image: &image # node-1 builds it.
  image: felix-broker
  pull_policy: never
  user: ${FELIX_USER:-1000:1000}

x-settings: &settings
  FELIX_READINESS_CATCH_UP_MS: "1800000"

x-server: &server
  <<: *image
  # One worker each, because the three servers share the cores of one machine.
  command: [felix, server, /var/lib/felix, --workers=1]
  # The server exits if its broker or its control plane does.
  restart: unless-stopped
  # Longer than twice FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: the two processes drain in turn.
  stop_grace_period: 60s
  healthcheck:
    test:
      - CMD
      - deno
      - eval
      - |
          for (const port of [8080, 8081]) {
            Deno.env.set("NO_PROXY", Deno.env.get("NODE_IP"));
            const response = await fetch("http://" + Deno.env.get("NODE_IP") + ":" + port + "/ready");
            if (!response.ok) Deno.exit(1);
          }
    interval: 5s
    start_period: 30m

services:
  node-1:
    <<: *server
    build: { context: .., dockerfile: deploy/Dockerfile }
    environment: { <<: *settings, NODE_IP: 10.0.0.1 }
    volumes: ["./prod/node-1:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.1 } }
  node-2:
    <<: *server
    environment: { <<: *settings, NODE_IP: 10.0.0.2 }
    volumes: ["./prod/node-2:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.2 } }
  node-3:
    <<: *server
    environment: { <<: *settings, NODE_IP: 10.0.0.3 }
    volumes: ["./prod/node-3:/var/lib/felix"]
    networks: { felix: { ipv4_address: 10.0.0.3 } }
  # The command line, for `docker compose run`. The profile keeps `up` from starting it.
  felix:
    <<: *image
    profiles: [tools]
    entrypoint: [felix]
    volumes: ["./prod:/var/lib/felix"]
    networks: [felix]

networks:
  felix:
    # Other containers get addresses from ip_range, so they never take that of a stopped server.
    ipam: { config: [{ subnet: 10.0.0.0/24, ip_range: 10.0.0.128/25, gateway: 10.0.0.254 }] }
