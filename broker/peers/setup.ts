// What the connections between brokers are given: who this broker is, where the others are, time
// and chance. Rule: nothing of this is looked up here, so that a test can be all of it.

import type { Transport } from "@felix/transport";
import type { Later } from "../replication/mod.ts";
import type { PeerCounters } from "./counters.ts";

/** The only application protocol of the listener (spec/replication.md §1). */
export const ALPN: readonly string[] = ["felix-internal/1"];

/** Codes that a connection is closed with (spec/replication.md §4.3). */
export const CloseCode = { normal: 0, inboundCap: 2, unproven: 3 } as const;

/** Bounds and times (spec/replication.md §4.3). */
export interface PeerSettings {
  /** Streams for requests to a broker, beside the one that is for control. */
  readonly streamsPerConnection: number;
  /** Requests to one broker that may be unanswered. */
  readonly maxInFlight: number;
  readonly requestTimeoutMs: number;
  /** For dialling, and for both ends to prove who they are. */
  readonly handshakeTimeoutMs: number;
  /** After which a connection that nobody uses is closed. */
  readonly idleTimeoutMs: number;
  /** Pause after the first failed attempt to connect; doubles up to `reconnectMaxMs`. */
  readonly reconnectBaseMs: number;
  readonly reconnectMaxMs: number;
  /** Connections of others at once, and of one address. */
  readonly maxInbound: number;
  readonly maxInboundPerSource: number;
}

/** What holds where nothing is set. */
export const DEFAULT_PEER_SETTINGS: PeerSettings = {
  streamsPerConnection: 4,
  maxInFlight: 1024,
  requestTimeoutMs: 5000,
  handshakeTimeoutMs: 2000,
  idleTimeoutMs: 60_000,
  reconnectBaseMs: 50,
  reconnectMaxMs: 5000,
  maxInbound: 512,
  maxInboundPerSource: 16,
};

/** A certificate and its private key, in PEM. */
export interface PeerCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Connections over TCP with mutual TLS (spec/replication.md §4.4). */
export interface TcpSetup {
  readonly transport: Transport;
  /** Called when `node` was reached over QUIC instead; `reason` is why TCP failed. */
  readonly onFallback: (node: string, reason: string) => void;
  /** Called when a connection to `node` broke and its host refuses a new one. */
  readonly onGone?: (node: string) => void;
}

/** What all connections of a broker share. */
export interface PeerSetup {
  /** Id of this broker; its certificate is for this name. */
  readonly node: string;
  /** Who signs the brokers' certificates, as PEM; replaced when its file changes. */
  ca: string;
  /** `host:port` of another broker's listener for brokers; `null`: there is no such broker. */
  readonly addressOf: (node: string) => string | null;
  /** Address to dial from; absent: any. */
  readonly localHostname?: string;
  /** Whether a test cut this broker off from another one. */
  readonly isCutOff: (node: string) => boolean;
  /** The QUIC engine. */
  readonly transport: Transport;
  /** Absent: this broker uses QUIC only. */
  readonly tcp?: TcpSetup | undefined;
  /** The current certificate, presented when dialling over TCP. */
  readonly clientCertificate: () => PeerCertificate;
  readonly settings: PeerSettings;
  /** Milliseconds of a clock that never goes back. */
  readonly nowMs: () => number;
  readonly later: Later;
  /** From 0 up to 1. */
  readonly random: () => number;
  readonly counters: PeerCounters;
}

/** How long a peer may be silent: it fails the connection before a request to it times out. */
export function silence({ requestTimeoutMs }: PeerSettings): {
  readonly idleTimeoutMs: number;
  readonly keepAliveMs: number;
} {
  return {
    idleTimeoutMs: Math.ceil(requestTimeoutMs * 3 / 4),
    keepAliveMs: Math.ceil(requestTimeoutMs / 5),
  };
}
