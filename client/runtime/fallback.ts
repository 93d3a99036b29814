// Implements `transport: "auto"`: dials with the runtime's preferred transport, then with the other
// if that fails or is slow (spec/client.md §1). The first connection wins; the other dial is
// aborted.

import { TransportError } from "@felix/transport/browser";
import type { Connection, ConnectOptions, Transport } from "@felix/transport/browser";

/** The part of a transport that a client uses. */
export type Dialer = Pick<Transport, "connect">;

/** How long the preferred transport is tried before the other one starts. */
const QUIC_ALONE_MS = 1000;
const TCP_ALONE_MS = 250;
/** Timeout for a second QUIC attempt once TCP has shown that the broker is up. */
const QUIC_RECHECK_MS = 500;
/** How long an address is dialled over TCP only, after a successful TCP fallback. */
const TCP_ONLY_MS = 60_000;
/** How long an address is dialled over TCP only, after a fallback whose TLS handshake failed. */
const TCP_ONLY_AFTER_FAILURE_MS = 2000;

/** Tries TCP first, then QUIC for ports without a TCP listener, such as the ALPN port. */
export function tcpFirst(tcp: Dialer, quic: Dialer, aloneMs = TCP_ALONE_MS): Dialer {
  // Fall back to QUIC after any TCP failure, because the TCP port may belong to another program.
  return { connect: (options) => race(options, tcp, quic, aloneMs, () => false) };
}

/** Tries QUIC, then TCP if QUIC gets no answer. That address then uses only TCP for a while. */
export function quicFirst(
  quic: Dialer,
  tcp: Dialer,
  nowMs: () => number,
  aloneMs = QUIC_ALONE_MS,
): Dialer {
  const tcpOnlyUntilMs = new Map<string, number>();
  const addressOf = ({ hostname, port }: ConnectOptions) => `${hostname}:${port}`;

  // Dials TCP after QUIC got no answer, then tries QUIC once more: the broker may only have been
  // restarting, which is no reason to switch to TCP.
  async function fallBack(options: ConnectOptions): Promise<Connection> {
    const dialling = tcp.connect(options);
    const overTcp = await dialling.catch((error) => isRejection(error) ? null : dialling);
    try {
      const overQuic = await quic.connect({ ...options, handshakeTimeoutMs: QUIC_RECHECK_MS });
      overTcp?.close();
      return overQuic;
    } catch {
      const forMs = overTcp === null ? TCP_ONLY_AFTER_FAILURE_MS : TCP_ONLY_MS;
      if (!options.signal?.aborted) tcpOnlyUntilMs.set(addressOf(options), nowMs() + forMs);
      return await dialling;
    }
  }

  return {
    connect(options) {
      for (const [address, untilMs] of tcpOnlyUntilMs) {
        if (untilMs <= nowMs()) tcpOnlyUntilMs.delete(address);
      }
      if (!tcpOnlyUntilMs.has(addressOf(options))) {
        return race(options, quic, { connect: fallBack }, aloneMs, isRejection);
      }
      return tcp.connect(options).catch((error) => {
        if (!isRejection(error)) tcpOnlyUntilMs.delete(addressOf(options));
        throw error;
      });
    },
  };
}

/** Whether a server answered, but the handshake failed. */
function isRejection(error: unknown): boolean {
  return error instanceof TransportError && error.code === "handshake_failed";
}

function race(
  options: ConnectOptions,
  first: Dialer,
  second: Dialer,
  aloneMs: number,
  isFinal: (error: TransportError) => boolean,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const attempts = new AbortController();
    const failures: TransportError[] = [];
    let isSecondStarted = false;
    const abort = (): void => {
      clearTimeout(timer);
      options.signal?.removeEventListener("abort", abort);
      attempts.abort(options.signal?.reason);
    };
    let isSettled = false;
    const start = (dialer: Dialer): void => {
      dialer.connect({ ...options, signal: attempts.signal }).then((connection) => {
        if (isSettled) return connection.close();
        isSettled = true;
        abort();
        resolve(connection);
      }, (error) => {
        failures.splice(dialer === first ? 0 : 1, 0, error);
        if (failures.length < 2 && !isFinal(error) && !attempts.signal.aborted) {
          return startSecond();
        }
        isSettled = true;
        abort();
        reject(combined(failures));
      });
    };
    const startSecond = (): void => {
      if (!isSecondStarted) start(second);
      isSecondStarted = true;
    };
    const timer = setTimeout(startSecond, aloneMs);
    if (options.signal?.aborted) abort();
    else options.signal?.addEventListener("abort", abort);
    start(first);
  });
}

function combined(failures: readonly TransportError[]): TransportError {
  const cause = failures.find(isRejection) ?? failures[0]!;
  if (failures.length === 1) return cause;
  // The port has a TLS listener, so the missing QUIC add-on is not the problem.
  const lacksQuic = failures.some(({ code }) => code === "unsupported");
  if (lacksQuic && isRejection(cause) && /certificate/i.test(cause.message)) return cause;
  const reasons = failures.map(({ code, message }) => {
    if (code !== "unsupported") return message;
    return "if the broker is up but has no TCP listener, install @matrixai/quic for QUIC";
  });
  // A dialer that tries both transports itself repeats a reason.
  const distinct = new Set(reasons.flatMap((reason) => reason.split("; ")));
  return new TransportError(cause.code, [...distinct].join("; "), 0, { cause });
}
