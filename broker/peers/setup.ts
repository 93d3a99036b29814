// Dependencies of the inter-broker connections: identity, peer addresses, clock and randomness. All
// are injected, so that tests can replace them.

import type { CommonOptions, Transport } from "@felix/transport";
import type { Later } from "../replication/mod.ts";
import type { PeerCounters } from "./counters.ts";

/** The only application protocol of the listener (spec/replication.md §1). */
export const ALPN: readonly string[] = ["felix-internal/1"];

/** Connection close codes (spec/replication.md §4.3). */
export const CloseCode = { normal: 0, inboundCap: 2, unproven: 3 } as const;

/** Limits and timeouts (spec/replication.md §4.3). */
export interface PeerSettings {
  /** Request streams per connection, in addition to the control stream. */
  readonly streamsPerConnection: number;
  /** Maximum pending requests to one broker. */
  readonly maxInFlight: number;
  readonly requestTimeoutMs: number;
  /** Timeout for dialling and mutual authentication. */
  readonly handshakeTimeoutMs: number;
  /** An unused connection is closed after this time. */
  readonly idleTimeoutMs: number;
  /** Pause after the first failed attempt to connect; doubles up to `reconnectMaxMs`. */
  readonly reconnectBaseMs: number;
  readonly reconnectMaxMs: number;
  /** Interval at which TCP is tried again while a peer is reached over QUIC instead. */
  readonly tcpRetryMs: number;
  /** Maximum inbound connections, in total and per source address. */
  readonly maxInbound: number;
  readonly maxInboundPerSource: number;
  /** Congestion control over QUIC; default `cubic`. */
  readonly congestionControl?: "cubic" | "bbr";
}

/** Default peer settings. */
export const DEFAULT_PEER_SETTINGS: PeerSettings = {
  streamsPerConnection: 4,
  maxInFlight: 1024,
  requestTimeoutMs: 5000,
  handshakeTimeoutMs: 2000,
  idleTimeoutMs: 60_000,
  reconnectBaseMs: 50,
  reconnectMaxMs: 5000,
  tcpRetryMs: 30_000,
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
  /** The allowed cipher suites. If set, QUIC is not used at all, because it cannot enforce them. */
  readonly cipherSuites?: readonly string[] | undefined;
  /** Called when `node` was reached over QUIC instead; `reason` is why TCP failed. */
  readonly onFallback: (node: string, reason: string) => void;
  /** Called when a connection to `node` broke and its host refuses a new one. */
  readonly onGone?: (node: string) => void;
}

/** Dependencies shared by all of a broker's peer connections. */
export interface PeerSetup {
  /** Id of this broker; its certificate is for this name. */
  readonly node: string;
  /** CA of the broker certificates, as PEM; replaced when its file changes. */
  ca: string;
  /** `host:port` of a broker's peer listener; `null` for an unknown broker. */
  readonly addressOf: (node: string) => string | null;
  /** Address to dial from; absent: any. */
  readonly localHostname?: string;
  /** Whether a test has simulated a network partition between this broker and `node`. */
  readonly isCutOff: (node: string) => boolean;
  /** Called when a leader reports that a forwarded request is making progress. */
  readonly onForwardProgress?: () => void;
  /** The QUIC engine. */
  readonly transport: Transport;
  /** The options for TCP connections; absent if this broker uses QUIC only. */
  readonly tcp?: TcpSetup | undefined;
  /** The current certificate, presented when dialling over TCP. */
  readonly clientCertificate: () => PeerCertificate;
  readonly settings: PeerSettings;
  /** A monotonic clock, in milliseconds. */
  readonly nowMs: () => number;
  readonly later: Later;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly counters: PeerCounters;
}

/** Size to which the receive window of a request stream grows over TCP. */
const MAX_STREAM_WINDOW_BYTES = 16 * 1024 * 1024;

/** Transport options of both ends. A dead peer fails its connection before requests time out. */
export function transportOptions(
  { requestTimeoutMs, congestionControl = "cubic" }: PeerSettings,
): CommonOptions {
  return {
    congestionControl,
    maxStreamWindowBytes: MAX_STREAM_WINDOW_BYTES,
    idleTimeoutMs: Math.ceil(requestTimeoutMs * 3 / 4),
    keepAliveMs: Math.ceil(requestTimeoutMs / 5),
  };
}
