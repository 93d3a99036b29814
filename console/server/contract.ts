// Types shared by the page and its server. Everything else goes through the public API.

/** A token's audience. */
export type Audience = "felix-broker" | "felix-controlplane";

/** `GET /console/config.json`. */
export interface ConsoleConfig {
  /** Client addresses of the brokers, as `host:port`. */
  readonly brokers: readonly string[];
  /** Whether the page reaches brokers through `/console/brokers/HOST:PORT` instead of directly. */
  readonly relay: boolean;
}

/** The response to `POST /console/session`, which redeems a one-time link. */
export interface LinkSession {
  /** The session secret, which is exchanged for tokens at `POST /console/token`. */
  readonly secret: string;
  readonly namespace: string;
}
