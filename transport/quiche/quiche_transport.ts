// The engine on the quiche binding: client certificates, window sizes and resets, and no unstable
// API, at a fraction of the native engine's speed. Meant for trusted, mutually authenticated
// networks, because quiche 0.18 is outdated. The binding loads on the first listen or dial.

import { X509Certificate } from "node:crypto";
import { Buffer } from "node:buffer";
import { formatAddress, isIpLiteral } from "../address.ts";
import { connectionSettings, DEFAULT_HANDSHAKE_TIMEOUT_MS, timerMs } from "../defaults.ts";
import { dialHost } from "../dial.ts";
import { messageOf } from "../ended.ts";
import {
  type Connection,
  type ConnectOptions,
  type ListenOptions,
  type QuicTransport,
  type RenewableListener,
  type RenewableTransport,
  TransportError,
} from "../transport.ts";
import { loadQuiche } from "./binding.ts";
import { connectConfiguration, listenConfiguration } from "./configuration.ts";
import { LOCAL_ID_BYTES } from "./packet.ts";
import { QuicheConnection } from "./quiche_connection.ts";
import { QuicheListener } from "./quiche_listener.ts";
import { type BindUdp, bindUdp } from "./udp_socket.ts";

/** quiche over the binding that `@matrixai/quic` ships. Needs `--allow-ffi` and `--allow-net`. */
export const quicheTransport: RenewableTransport & QuicTransport = createQuicheTransport(bindUdp);

/** Creates the quiche engine on the UDP sockets that `bind` provides. */
export function createQuicheTransport(bind: BindUdp): RenewableTransport & QuicTransport {
  return {
    name: "quiche",
    canReset: true,
    canVerifyClients: true,
    async listen(options: ListenOptions): Promise<RenewableListener> {
      if (options.cipherSuites !== undefined) {
        throw new TransportError("unsupported", "the quiche engine cannot enforce cipher suites");
      }
      const quiche = await loadQuiche();
      const config = listenConfiguration(quiche, options);
      return await QuicheListener.open(quiche, config, options, bind);
    },
    connect: (options) => dialHost(options, (one) => connect(one, bind)),
  };
}

async function connect(options: ConnectOptions, bind: BindUdp): Promise<Connection> {
  const quiche = await loadQuiche();
  const config = connectConfiguration(quiche, options);
  const peer = { host: options.hostname, port: options.port };
  const local = options.localHostname ?? (peer.host.includes(":") ? "::" : "0.0.0.0");
  let connection: QuicheConnection | null = null;
  const socket = await bind(local, 0, (datagram, from) => connection?.receive(datagram, from));
  const name = options.serverName ?? options.hostname;
  const id = crypto.getRandomValues(new Uint8Array(LOCAL_ID_BYTES));
  connection = new QuicheConnection({
    // quiche verifies only DNS names; `assertAddress` verifies an IP address below.
    quic: quiche.Connection.connect(
      isIpLiteral(name) ? null : name,
      id,
      socket.local,
      peer,
      config,
    ),
    socket,
    peer,
    isServer: false,
    settings: connectionSettings(options),
    onReleased: () => socket.close(),
  });
  await handshake(connection, options);
  if (isIpLiteral(name)) await assertAddress(connection, name);
  return connection;
}

async function handshake(connection: QuicheConnection, options: ConnectOptions): Promise<void> {
  const target = formatAddress(options.hostname, options.port);
  const timeoutMs = options.handshakeTimeoutMs ?? DEFAULT_HANDSHAKE_TIMEOUT_MS;
  let givenUp: TransportError | null = null;
  const giveUp = (error: TransportError): void => {
    givenUp = error;
    connection.close();
  };
  const onAbort = (): void => {
    const cause = options.signal?.reason;
    giveUp(new TransportError("dial_failed", `${target}: cancelled`, 0, { cause }));
  };
  const timer = setTimeout(
    () => giveUp(new TransportError("timeout", `${target}: no handshake within ${timeoutMs} ms`)),
    timerMs(timeoutMs),
  );
  if (options.signal?.aborted) onAbort();
  else options.signal?.addEventListener("abort", onAbort, { once: true });
  try {
    await connection.established;
  } catch (error) {
    await connection.closed; // wait until the socket is released
    if (givenUp !== null) throw givenUp;
    const code = /timed out/.test(messageOf(error)) ? "timeout" : "handshake_failed";
    throw new TransportError(code, `${target}: ${messageOf(error)}`, 0, { cause: error });
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", onAbort);
  }
}

/** Checks that the certificate, whose chain quiche has verified, names the dialled address. */
async function assertAddress(connection: QuicheConnection, address: string): Promise<void> {
  const certificate = connection.peerCertificate;
  const names = certificate !== null &&
    new X509Certificate(Buffer.from(certificate)).checkIP(address) !== undefined;
  if (names) return;
  connection.close();
  await connection.closed;
  throw new TransportError("handshake_failed", `the certificate does not name ${address}`);
}
