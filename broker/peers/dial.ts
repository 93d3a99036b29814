// Dials another broker (spec/replication.md §4.4). A broker that uses TCP tries it first, and falls
// back to QUIC for peers without a TCP listener, so a fleet can switch one broker at a time. At
// most one connection is returned; every other attempt is aborted.

import { TransportError } from "@felix/transport";
import type { Connection, ConnectOptions, Transport } from "@felix/transport";
import { ALPN, transportOptions } from "./setup.ts";
import type { PeerSetup, TcpSetup } from "./setup.ts";

/** TCP's head start over QUIC, as a share of the handshake timeout. */
const HEAD_START = 1 / 8;

/** Connects to `node` at `address`; `null` if that fails or `signal` aborts it. Never rejects. */
export function dial(
  setup: PeerSetup,
  node: string,
  address: string,
  signal: AbortSignal,
): Promise<Connection | null> {
  const options = connectOptions(setup, node, address, signal);
  if (setup.tcp === undefined) return new Attempt(setup.transport, options).done;
  if (setup.tcp.cipherSuites === undefined) {
    return dialTcpFirst(setup, setup.tcp, node, options, signal);
  }
  const clientCertificate = setup.clientCertificate();
  return new Attempt(setup.tcp.transport, { ...options, clientCertificate }).done;
}

/**
 * Probes `node` by opening and closing a TCP connection. Returns `refused` if the host refused or
 * reset it, and `silent` if the host accepted it but the broker is busy or suspended. Never
 * rejects.
 */
export async function probeTcp(
  setup: PeerSetup,
  node: string,
  address: string,
  signal: AbortSignal,
): Promise<"connected" | "refused" | "silent"> {
  const options = connectOptions(setup, node, address, signal);
  try {
    const clientCertificate = setup.clientCertificate();
    (await setup.tcp!.transport.connect({ ...options, clientCertificate })).close();
    return "connected";
  } catch (error) {
    const isRefused = error instanceof TransportError && error.code !== "timeout";
    return isRefused && !signal.aborted ? "refused" : "silent";
  }
}

function connectOptions(
  { ca, settings, localHostname }: PeerSetup,
  node: string,
  address: string,
  signal: AbortSignal,
): ConnectOptions {
  const colon = address.lastIndexOf(":");
  return {
    hostname: address.slice(0, colon).replace(/^\[|\]$/g, ""),
    port: Number(address.slice(colon + 1)),
    ...(localHostname === undefined ? {} : { localHostname }),
    serverName: node,
    caCerts: [ca],
    alpn: ALPN,
    ...transportOptions(settings),
    maxBidirectionalStreams: 0,
    maxUnidirectionalStreams: 0,
    handshakeTimeoutMs: settings.handshakeTimeoutMs,
    signal,
  };
}

async function dialTcpFirst(
  { transport, settings, later, nowMs, clientCertificate }: PeerSetup,
  tcp: TcpSetup,
  node: string,
  options: ConnectOptions,
  signal: AbortSignal,
): Promise<Connection | null> {
  const losers = new AbortController();
  const common = { ...options, signal: AbortSignal.any([signal, losers.signal]) };
  const tryTcp = () =>
    new Attempt(tcp.transport, { ...common, clientCertificate: clientCertificate() });
  const headStart = ({ done }: Attempt, leastMs = 0) => {
    const { promise, resolve } = Promise.withResolvers<null>();
    const cancel = later(
      Math.max(leastMs, settings.handshakeTimeoutMs * HEAD_START),
      () => resolve(null),
    );
    return Promise.race([done, promise]).finally(cancel);
  };

  let overTcp = tryTcp();
  const early = await headStart(overTcp);
  if (early !== null) return early;
  const startMs = nowMs();
  const overQuic = new Attempt(transport, common);
  let winner = await firstConnected(overTcp, overQuic);
  if (winner !== null && !winner.isTcp) {
    // QUIC connected first, but try TCP again: a restarting peer may have refused TCP, and then
    // come up in time to answer a retransmitted QUIC packet.
    if (overTcp.failure !== null) overTcp = tryTcp();
    // TCP needs up to three round trips where QUIC needs one. The wait must leave time for the
    // authentication over QUIC, whose timeout already runs at the peer.
    const leastMs = Math.min(2 * (nowMs() - startMs), settings.handshakeTimeoutMs / 4);
    winner = await headStart(overTcp, leastMs) ?? winner;
    if (!winner.isTcp && !signal.aborted) tcp.onFallback(node, overTcp.failure ?? "no answer");
  }
  losers.abort();
  for (const { done } of [overTcp, overQuic]) {
    void done.then((connection) => connection === winner || connection?.close());
  }
  return winner;
}

function firstConnected(one: Attempt, other: Attempt): Promise<Connection | null> {
  return Promise.race([
    one.done.then((connection) => connection ?? other.done),
    other.done.then((connection) => connection ?? one.done),
  ]);
}

/** One attempt to connect to a peer over one transport. */
class Attempt {
  /** `null` after any error, including a malformed address from the cluster map. */
  readonly done: Promise<Connection | null>;
  /** The error message if the attempt failed; otherwise `null`. */
  failure: string | null = null;

  constructor(transport: Transport, options: ConnectOptions) {
    this.done = this.#connect(transport, options);
  }

  async #connect(transport: Transport, options: ConnectOptions): Promise<Connection | null> {
    try {
      return await transport.connect(options);
    } catch (error) {
      this.failure = error instanceof Error ? error.message : String(error);
      return null;
    }
  }
}
