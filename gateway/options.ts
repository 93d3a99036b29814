// What the gateway takes from the broker that it runs in.

import type { Connection } from "@felix/transport";

/** Counters that the gateway increments. */
export interface GatewayCounters {
  /** Open connections. */
  connections: number;
  /** Responses by status. */
  readonly responses: Map<number, number>;
}

/** Options of a `Gateway`. */
export interface GatewayOptions {
  /** The broker's version, for the OpenAPI document. */
  readonly version: string;
  /** The broker's client address as its cluster advertises it. */
  readonly address: string;
  /** Opens a connection to the broker within its process, for a client at this IP address. */
  connectLocally(clientAddress: string): Connection;
  /** The broker's current certificate chain and key, in PEM. Others' are taken to be alike. */
  certificate(): { readonly cert: string; readonly key: string };
  /** Further CAs of other brokers' certificates, in PEM. */
  caCerts(): readonly string[];
  /** Whether brokers require a client certificate. */
  readonly needsClientCertificate: boolean;
  /** Where credentials are exchanged for tokens; `null`: only tokens are accepted. */
  readonly controlPlane: { readonly urls: readonly string[]; readonly fetch: typeof fetch } | null;
  /** Largest request body. */
  readonly maxBodyBytes: number;
  /** Maximum connections from one address that is not a trusted proxy; 0: unlimited. */
  readonly maxConnectionsPerIp: number;
  /** Incremented in place. */
  readonly counters: GatewayCounters;
  /** Called with an error that is a bug of the gateway. */
  onFault(error: unknown): void;
}
