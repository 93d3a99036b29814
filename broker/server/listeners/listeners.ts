// Opens the client listeners: QUIC, TCP and WebSocket on the same port number, and the ALPN port.
// If client certificates or cipher suites are configured, a listener that cannot enforce them is
// never opened.

import { type BindAddress, LogGate, type Logger } from "@felix/service";
import { TransportError } from "@felix/transport";
import type { Listener, ListenOptions, Transport } from "@felix/transport";
import { suitesToEnforce } from "../../config/cipher_suites.ts";
import type { BrokerSettings } from "../../config/settings.ts";

export interface ListenerOptions {
  readonly settings: BrokerSettings;
  readonly transport: Transport;
  /** Engine of the TCP listener; absent: there is none. */
  readonly tcpTransport?: Transport | undefined;
  /** Certificate chain and key in PEM. */
  readonly tls: { readonly cert: string; readonly key: string };
  /** CA in PEM whose certificates clients must present; absent or `null`: none are required. */
  readonly clientCa?: string | null;
  readonly log: Logger;
  /** Takes the HTTP requests of the TCP listener; absent: it serves only WebSocket upgrades. */
  readonly http?: ListenOptions["http"];
}

/** The open listeners; at least one of `quic` and `tcp` exists. */
export interface ClientListeners {
  quic?: Listener;
  tcp?: Listener;
  alpn?: Listener;
}

/** If the configured port is 0, how many UDP ports to try to find one also free for TCP. */
const PORT_ATTEMPTS = 10;
const MAX_LOGGED_ORIGIN = 300;

/** Opens all or none. @throws {TransportError} `bind_failed`, `bad_certificate`, `unsupported` */
export async function openListeners(options: ListenerOptions): Promise<ClientListeners> {
  const { transport, settings: { quicAlpnBind, tlsClientCa }, clientCa = null } = options;
  if (tlsClientCa !== null && clientCa === null) {
    throw new TransportError("bad_certificate", "tlsClientCa is set: pass its PEM as clientCa");
  }
  const listeners = await openMainPort(options);
  const hasFallenBack = listeners.quic === undefined && unenforceable(options, transport) === null;
  if (quicAlpnBind === null || hasFallenBack) return listeners;
  try {
    return { ...listeners, alpn: await listen(options, transport, quicAlpnBind, ["felix/1"]) };
  } catch (error) {
    await Promise.all([listeners.quic?.close(), listeners.tcp?.close()]);
    throw error;
  }
}

async function openMainPort(options: ListenerOptions): Promise<ClientListeners> {
  const { settings, transport, log } = options;
  const { quicBind: bind, quicListener, tcpListener } = settings;
  const tcp = tcpListener === "off" ? undefined : options.tcpTransport;
  if (tcp !== undefined && (quicListener === "off" || unenforceable(options, transport) !== null)) {
    return { tcp: await listen(options, tcp, bind, []) };
  }
  for (let attempt = 1;; attempt++) {
    let quic: Listener;
    try {
      quic = await listen(options, transport, bind, settings.tlsRequireAlpn ? ["felix/1"] : []);
    } catch (error) {
      if (tcp === undefined || quicListener !== "auto") throw error;
      const only = await listen(options, tcp, bind, []);
      const hint = "only TCP clients can connect; free the port or set FELIX_QUIC_LISTENER=off";
      log.warn("quic listener cannot be started", { addr: only.address, ...causeOf(error), hint });
      return { tcp: only };
    }
    if (tcp === undefined) return { quic };
    try {
      return { quic, tcp: await listen(options, tcp, { ...bind, port: quic.port }, []) };
    } catch (error) {
      const { code } = causeOf(error);
      const retries = code === "bind_failed" && bind.port === 0 && attempt < PORT_ATTEMPTS;
      if (!retries && tcpListener === "auto") {
        const hint = "only QUIC clients can connect; free the port or set FELIX_TCP_LISTENER=off";
        log.warn("tcp listener cannot be started", { addr: quic.address, code, error, hint });
        return { quic };
      }
      await quic.close();
      if (!retries) throw error;
    }
  }
}

function causeOf(error: unknown): { readonly code: string; readonly error: unknown } {
  return { code: error instanceof TransportError ? error.code : "internal", error };
}

/** A required setting that `engine` does not support; `null`: none. */
function unenforceable(
  { settings, clientCa = null }: ListenerOptions,
  engine: Transport,
): string | null {
  if (clientCa !== null && !engine.canVerifyClients) return "verify clients";
  const isRestricted = suitesToEnforce(settings.tlsCipherSuites) !== null;
  return isRestricted && !engine.canCheckCipherSuites ? "enforce cipher suites" : null;
}

function listen(
  options: ListenerOptions,
  engine: Transport,
  bind: BindAddress,
  alpn: readonly string[],
): Promise<Listener> {
  const { settings, tls, clientCa = null, log } = options;
  const lacking = unenforceable(options, engine);
  if (lacking !== null) {
    throw new TransportError("unsupported", `the ${engine.name} engine cannot ${lacking}`);
  }
  const cipherSuites = suitesToEnforce(settings.tlsCipherSuites);
  return engine.listen({
    ...bind,
    ...tls,
    ...(clientCa === null ? {} : { clientCa }),
    ...(cipherSuites === null ? {} : { cipherSuites }),
    alpn,
    keepAliveMs: settings.keepaliveMs,
    idleTimeoutMs: engine.name === "tcp" ? settings.tcpIdleTimeoutMs : settings.maxIdleTimeoutMs,
    connectionWindowBytes: settings.pubConnRecvWindow,
    streamWindowBytes: settings.pubStreamRecvWindow,
    maxStreamWindowBytes: settings.pubStreamRecvWindow,
    congestionControl: settings.quicCongestionControl,
    webSocket: webSocketOptions(settings, log),
    ...options.http && { http: options.http },
  });
}

function webSocketOptions(
  { webOrigins, webPlaintext, webTrustedProxies }: BrokerSettings,
  log: Logger,
): NonNullable<ListenOptions["webSocket"]> {
  const gate = new LogGate();
  return {
    origins: webOrigins?.split(",") ?? [],
    plaintext: webPlaintext,
    trustedProxies: webTrustedProxies?.split(",") ?? [],
    // Log each refused origin, rate-limited: browsers hide the reason from the page, so the log is
    // where a developer finds it.
    onRefusedOrigin(origin) {
      if (!gate.open(performance.now())) return;
      log.warn("origin refused", {
        origin: origin.slice(0, MAX_LOGGED_ORIGIN),
        refused: gate.takeSuppressed() + 1,
        hint: "list it in FELIX_WEB_ORIGINS if it is yours",
      });
    },
  };
}
