// Options of `connect`. `settings.ts` validates them and applies defaults.

import type { Transport } from "@felix/transport/browser";
import type { ClientHooks, FelixLogger } from "../hooks.ts";
import type { ReconnectPolicy } from "../call/retry_policy.ts";
import type { SubscribeOptions } from "../subscribe/subscribe_options.ts";
import type { CredentialsSource } from "../token/credentials.ts";
import type { TokenProvider } from "../token/token_provider.ts";
import type { AckMode } from "../types.ts";

/**
 * TLS settings. Private CAs are added to the runtime's own roots, except over TCP in Deno without
 * `--allow-sys`, where they replace those roots.
 */
export interface TlsOptions {
  /** Root certificates in PEM. */
  readonly caCerts?: readonly string[];
  /** File with root certificates in PEM, read once; needs `--allow-read`. */
  readonly caFile?: string | URL;
  /** Client certificate and key in PEM (experimental: depends on the runtime). */
  readonly clientCert?: { readonly cert: string; readonly key: string };
  /** Offer the ALPN id `felix/1`; default false, see `spec/wire.md §1.2`. */
  readonly offerAlpn?: boolean;
}

/** Numbers of connections and streams. Each number is a maximum; they are opened on demand. */
export interface PoolOptions {
  /** Separate connections for events, caches and publishes, or shared ones. */
  readonly topology?: "perWorkload" | "shared";
  /** Connections that carry subscriptions; default 8. */
  readonly event?: { readonly connections?: number };
  /** Connections (default 8) and streams on each (default 4) that carry cache requests. */
  readonly cache?: { readonly connections?: number; readonly streamsPerConnection?: number };
  /** Connections (default 4) and streams on each (default 2) that carry publishes. */
  readonly publish?: {
    readonly connections?: number;
    readonly streamsPerConnection?: number;
    /** Maximum shards per broker that get a dedicated stream; default 16. */
    readonly shardStreams?: number;
  };
  /** `shared` topology: connections (default 8) and streams on each (default 1024). */
  readonly shared?: { readonly maxConnections?: number; readonly streamsPerConnection?: number };
  /** Open one connection of each kind at connect; default false. */
  readonly eager?: boolean;
}

/** Limits on in-flight work. */
export interface FlowLimits {
  /** Maximum unacknowledged publishes per stream if the broker sets no window; default 64. */
  readonly publishQueueDepth?: number;
  /** Bytes of publish frames in flight; default 16 MiB, and 4 MiB in a browser. */
  readonly publishInflightBytes?: number;
  /** Maximum cache requests in flight; further requests wait. Default 1024. */
  readonly cacheInflight?: number;
  /**
   * Per connection, the maximum number of event streams that await their subscribe response, and of
   * responses that await their event stream; default 16384.
   */
  readonly eventRouterMaxPending?: number;
}

/** Settings of {@link connect}. */
export interface ConnectOptions {
  /**
   * Broker addresses as `host:port`, in an array or comma-separated; IPv6 as `[::1]:5000`. The
   * default port is 5000. A `wss://` URL, or `ws://` for this machine, selects WebSocket.
   */
  readonly addresses: string | readonly string[];
  /** The tenant of all operations. */
  readonly tenant: string;
  /** Default namespace of handles; default `default`. */
  readonly namespace?: string;
  /** An access token or its source. A function is called again before the token expires. */
  readonly token: string | TokenProvider | (() => string | Promise<string>);
  /** Name on every broker's certificate. Default: the host dialled; `localhost` for an IP. */
  readonly serverName?: string;
  /** TLS settings. */
  readonly tls?: TlsOptions;
  /** A name that identifies this client in logs. */
  readonly clientName?: string;
  /** Discover the cluster's other brokers from the first one reached; default true. */
  readonly discovery?: boolean;
  /** Connection and stream pool sizes. */
  readonly pools?: PoolOptions;
  /** Retry policy. */
  readonly reconnect?: ReconnectPolicy;
  /** Limits on in-flight work. */
  readonly limits?: FlowLimits;
  /** Defaults of publishes; `ackOnCommit` asks brokers to answer only after the write. */
  readonly publish?: { readonly ack?: AckMode; readonly ackOnCommit?: boolean };
  /** Defaults of subscriptions. */
  readonly subscribe?: Pick<
    SubscribeOptions,
    "buffer" | "onGap" | "onCursorError" | "resumeDeadlineMs"
  >;
  /** Request each record's publisher; default false. */
  readonly publishers?: boolean;
  /** Request each record's append time; default false. */
  readonly times?: boolean;
  /**
   * With OpenTelemetry, publish the active span as header `traceparent`, and make spans for jobs;
   * default true.
   */
  readonly tracing?: boolean;
  /** Default timeout of a call in milliseconds; default 30 000. */
  readonly requestTimeoutMs?: number;
  /** Milliseconds for the handshake and the first authentication; default 5000. */
  readonly dialTimeoutMs?: number;
  /** Milliseconds between keep-alive packets; default 1100, in browsers 10 000. */
  readonly keepAliveMs?: number;
  /**
   * Milliseconds of silence after which a broker is considered down; default 3500, in browsers 30
   * 000.
   */
  readonly idleTimeoutMs?: number;
  /** Largest frame payload in bytes, sent or read; default 16 MiB. */
  readonly maxFrameBytes?: number;
  /** Receives log lines; none by default. */
  readonly logger?: FelixLogger;
  /** Callbacks for client events. */
  readonly hooks?: ClientHooks;
  /**
   * How to reach brokers. The default, `auto`, prefers QUIC in Deno with `--unstable-net` and TCP
   * everywhere else, and falls back to the other one. In browsers, and with a URL among the
   * addresses, it is WebSocket.
   *
   * Over TCP, a program may block its event loop for 30 s without losing its connections.
   */
  readonly transport?:
    // The `name` member exists so that programs that read `transport?.name` still compile.
    | ("auto" | "quic" | "tcp" | "websocket") & { readonly name?: undefined }
    | Transport;
  /**
   * Maps a broker's `host:port`, such as an advertised address, to its WebSocket URL; for brokers
   * behind a proxy. Setting it selects WebSocket. Default: that host and port, with the scheme and
   * path of the first URL in `addresses`.
   */
  readonly webSocketUrl?: (broker: { readonly host: string; readonly port: number }) => string;
  /**
   * Maps an address that the cluster advertises to the `host:port` to dial, on any transport; for
   * port-forwards and NAT. Return `undefined` to keep the address. Not called for the entries of
   * `addresses`.
   */
  readonly mapAddress?: (
    broker: { readonly host: string; readonly port: number },
  ) => string | undefined;
  /** Flow control windows of each connection. Deno's QUIC ignores them, with a warning. */
  readonly windows?: {
    /** Maximum unread bytes across all streams; over TCP there is no separate limit by default. */
    readonly connectionBytes?: number;
    /**
     * Unread bytes of one stream; over TCP at most `connectionBytes / 8`. By default a TCP window
     * starts at 2 MiB and, except in browsers, grows to 64 MiB while the reader keeps up.
     */
    readonly streamBytes?: number;
    /** Bytes that may wait for the socket; TCP only, default 512 KiB. */
    readonly sendBytes?: number;
  };
  /** Congestion control of sends over QUIC; default `cubic`. `bbr` is faster on lossy links. */
  readonly congestionControl?: "cubic" | "bbr";
  /** The control plane for `{ create: true }`. Credentials and `.felix/dev.json` supply it. */
  readonly controlPlane?: ControlPlaneAccess;
  /** Aborts connecting; has no effect afterwards. */
  readonly signal?: AbortSignal;
  /**
   * Timeout for connecting in milliseconds, retries included. By default only `reconnect` limits
   * it.
   */
  readonly timeoutMs?: number;
}

/** How to reach the control plane. */
export interface ControlPlaneAccess {
  /** The URL of the control plane, or the URLs of its members. */
  readonly url: string | readonly string[];
  /** A token for the audience `felix-controlplane`. */
  readonly token: string | TokenProvider;
  /** Root certificates of a private control plane, in PEM; not in browsers. */
  readonly caCerts?: readonly string[];
  /** HTTP implementation, in place of `caCerts`; default the global `fetch`. */
  readonly fetch?: typeof fetch;
}

/** Settings of {@link connect} with a credential in place of addresses, tenant, CA and token. */
export interface CredentialConnectOptions extends Partial<Omit<ConnectOptions, "token">> {
  /**
   * Path of a file that `felix credential create` wrote, or its parsed contents. Explicit options
   * override the file. The file is read again for each token, so it can be replaced while the
   * client runs.
   */
  readonly credentials: CredentialsSource;
}
