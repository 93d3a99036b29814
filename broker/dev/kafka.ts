// The Kafka listener of `dev --kafka`: plain text on loopback, open to clients without SASL, and
// creating topics on first use, so that a Kafka tool works with no option but the address.

import { formatAddress } from "@felix/service";

/** The port that Kafka clients try by default. */
export const KAFKA_PORT = 9092;
/** A broker reads its anonymous token only once, so the token must outlast any run. */
export const ANONYMOUS_TTL_SECONDS = 10 * 365 * 24 * 3600;

/** A broker's Kafka settings. The launcher's environment, `env`, overrides the defaults. */
export function kafkaSettings(
  port: number,
  anonymousToken: string,
  env: Readonly<Record<string, string>>,
): Record<string, string> {
  const defaults = {
    FELIX_KAFKA_PLAINTEXT: "true",
    FELIX_KAFKA_ANONYMOUS_TOKEN: anonymousToken,
    FELIX_KAFKA_AUTO_CREATE_TOPICS: "true",
    FELIX_KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0",
  };
  return {
    ...Object.fromEntries(
      Object.entries(defaults).map(([name, text]) => [name, env[name] || text]),
    ),
    FELIX_KAFKA_LISTEN: formatAddress({ hostname: "127.0.0.1", port }),
  };
}

/** The settings of a development cluster's control planes that its Kafka listeners rely on. */
export function kafkaControlPlaneSettings(brokers: number): Record<string, string> {
  return {
    // Accept broker tokens, because the anonymous Kafka client creates topics with one.
    FELIX_CONTROLPLANE_ACCEPT_BROKER_AUDIENCE: "true",
    FELIX_EXCHANGE_TOKEN_TTL_SECONDS: `${ANONYMOUS_TTL_SECONDS}`,
    FELIX_INITIAL_BROKERS: `${brokers}`,
  };
}

/** The greeting's example for Kafka clients; empty without a listener. */
export function kafkaSnippet(addresses: string | undefined): string {
  if (addresses === undefined) return "";
  return `List the topics with a Kafka client:\n\n  kcat -b ${addresses.split(",")[0]} -L\n\n`;
}
