# Adds the Kafka listener to the broker of compose.yaml; see docs/deployment.md. FELIX_HOST is the
# name by which clients reach this machine. The broker's certificate must have it.

services:
  broker:
    environment:
      FELIX_KAFKA_LISTEN: 0.0.0.0:9092
      FELIX_KAFKA_ADVERTISE_ADDR: ${FELIX_HOST:-localhost}:9092
    ports: ["9092:9092"]
