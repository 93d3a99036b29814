// The interface between the server and the Kafka listener (`broker/kafka/`), which is loaded only
// if it is configured.

import type { BrokerContext } from "../context.ts";

/** What the server provides to the Kafka listener. */
export interface KafkaHost {
  readonly context: BrokerContext;
  /**
   * Admits a connection from the IP address `host`. Returns a function that releases its slot, or
   * `null` if the connection limit is reached.
   */
  admit(host: string): (() => void) | null;
}

export interface RunningKafka {
  /** Called every second. Stored state expires only while the wall clock is trusted. */
  sweep(isClockTrusted: boolean): void;
  /** Stops accepting and reading; resolves when the requests already read are answered. */
  drain(): Promise<void>;
  /** Closes everything at once. Idempotent. */
  close(): void;
}
