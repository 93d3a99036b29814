// The engine on Deno's built-in QUIC (`"unstable": ["net"]`): the fast one, for client traffic. It
// cannot request client certificates, set windows or send a reset. All relevant options are set
// explicitly, because the engine's defaults are too small (`spec/wire.md §1.9`).

import { messageOf } from "../ended.ts";
import { formatAddress, isIpLiteral } from "../address.ts";
import { dialHost } from "../dial.ts";
import { connectionSettings, DEFAULT_HANDSHAKE_TIMEOUT_MS, timerMs } from "../defaults.ts";
import {
  type CommonOptions,
  type Connection,
  type ConnectOptions,
  type ListenOptions,
  type QuicTransport,
  type RenewableListener,
  type RenewableTransport,
  TransportError,
} from "../transport.ts";
import { IdleEndpoints } from "./idle_endpoints.ts";
import { NativeConnection } from "./native_connection.ts";
import { NativeListener } from "./native_listener.ts";

/** Shared by all clients of the process, because a program may create one for each task. */
const IDLE_ENDPOINTS = new IdleEndpoints();

/** Deno's built-in QUIC. Needs `--unstable-net` and `--allow-net`. */
export const nativeTransport: RenewableTransport & QuicTransport = {
  name: "native",
  canReset: false,
  canVerifyClients: false,
  listen,
  connect: (options) => dialHost(options, connect),
};

function transportOptions(options: CommonOptions): Deno.QuicTransportOptions & {
  readonly alpnProtocols: string[];
} {
  const settings = connectionSettings(options);
  return {
    alpnProtocols: [...settings.alpn],
    congestionControl: options.congestionControl === "bbr" ? "low-latency" : "default",
    keepAliveInterval: settings.keepAliveMs,
    maxIdleTimeout: settings.idleTimeoutMs,
    maxConcurrentBidirectionalStreams: settings.maxBidirectionalStreams,
    maxConcurrentUnidirectionalStreams: settings.maxUnidirectionalStreams,
  };
}

function assertAvailable(): void {
  if (typeof Deno.QuicEndpoint === "function") return;
  throw new TransportError("unsupported", "built-in QUIC is off: run with --unstable-net");
}

// deno-lint-ignore require-await -- failures must reject, not throw
async function listen(options: ListenOptions): Promise<RenewableListener> {
  assertAvailable();
  if (options.clientCa !== undefined) {
    throw new TransportError("unsupported", "the native engine cannot verify client certificates");
  }
  if (options.cipherSuites !== undefined) {
    throw new TransportError("unsupported", "the native engine cannot enforce cipher suites");
  }
  const endpoint = bound(options.hostname, options.port);
  try {
    const settings = transportOptions(options);
    const listen = (cert: string, key: string) => endpoint.listen({ cert, key, ...settings });
    return new NativeListener(endpoint, listen, options.cert, options.key);
  } catch (error) {
    endpoint.close();
    throw error;
  }
}

function bound(hostname: string, port: number): Deno.QuicEndpoint {
  try {
    return new Deno.QuicEndpoint({ hostname, port });
  } catch (error) {
    const address = formatAddress(hostname, port);
    throw new TransportError("bind_failed", `${address}: ${messageOf(error)}`, 0, { cause: error });
  }
}

async function connect(options: ConnectOptions): Promise<Connection> {
  assertAvailable();
  const purpose = purposeOf(options);
  const endpoint = IDLE_ENDPOINTS.take(purpose) ?? dialingEndpoint(options);
  const dialing = Deno.connectQuic<false>({
    hostname: options.hostname,
    port: options.port,
    serverName: options.serverName ?? options.hostname,
    caCerts: [...(options.caCerts ?? [])],
    ...(options.clientCertificate ?? {}),
    ...(endpoint === null ? {} : { endpoint }),
    ...transportOptions(options),
  });
  const release = () => endpoint !== null && IDLE_ENDPOINTS.put(purpose, endpoint);
  const connection = new NativeConnection(await withinTime(dialing, endpoint, options, release));
  void connection.closed.then(release);
  return connection;
}

/**
 * What two dials must have in common to use one endpoint. An endpoint stores TLS sessions, and a
 * resumed session would skip the verification of certificates (T6).
 */
function purposeOf(
  { hostname, localHostname, caCerts, clientCertificate }: ConnectOptions,
): string {
  return JSON.stringify([hostname, localHostname, caCerts, clientCertificate?.cert]);
}

/**
 * Creates a dedicated endpoint, so that a handshake can be aborted immediately. Returns `null`
 * without permission to bind; the engine then creates its own endpoint, and an abandoned handshake
 * lasts until the idle timeout.
 */
function dialingEndpoint({ hostname, localHostname }: ConnectOptions): Deno.QuicEndpoint | null {
  if (localHostname !== undefined) return bound(localHostname, 0);
  if (Deno.permissions.querySync({ name: "net" }).state !== "granted") return null;
  const wildcard = isIpLiteral(hostname) && !hostname.includes(":") ? "0.0.0.0" : "::";
  try {
    return new Deno.QuicEndpoint({ hostname: wildcard, port: 0 });
  } catch {
    return null;
  }
}

/** Closes `endpoint` to abandon the handshake. Calls `onRefused` if it fails by itself. */
function withinTime(
  dialing: Promise<Deno.QuicConn>,
  endpoint: Deno.QuicEndpoint | null,
  options: ConnectOptions,
  onRefused: () => void,
): Promise<Deno.QuicConn> {
  const target = formatAddress(options.hostname, options.port);
  const timeoutMs = options.handshakeTimeoutMs ?? DEFAULT_HANDSHAKE_TIMEOUT_MS;
  return new Promise((resolve, reject) => {
    let abandoned = false;
    const settle = (): void => {
      clearTimeout(timer);
      options.signal?.removeEventListener("abort", onAbort);
    };
    const abandon = (error: unknown): void => {
      abandoned = true;
      settle();
      endpoint?.close();
      reject(error);
    };
    const onAbort = (): void => {
      const cause = options.signal?.reason;
      abandon(new TransportError("dial_failed", `${target}: cancelled`, 0, { cause }));
    };
    const timer = setTimeout(() => {
      abandon(new TransportError("timeout", `${target}: no handshake within ${timeoutMs} ms`));
    }, timerMs(timeoutMs));
    if (options.signal?.aborted) onAbort();
    else options.signal?.addEventListener("abort", onAbort, { once: true });
    dialing.then((quic) => {
      if (abandoned) return quic.close();
      settle();
      resolve(quic);
    }, (error) => {
      if (abandoned) return;
      settle();
      onRefused();
      reject(dialError(error, target));
    });
  });
}

function dialError(error: unknown, target: string): TransportError {
  const message = `${target}: ${messageOf(error)}`;
  const code = /timed out/.test(message)
    ? "timeout"
    : /handshake|closed by peer|aborted by peer|refused|certificate/i.test(message)
    ? "handshake_failed"
    : "dial_failed";
  return new TransportError(code, message, 0, { cause: error });
}
