// Dials with the standard `WebSocket`. Browsers do not report why a handshake failed, so the error
// lists what to check. The server is assumed to be down only if the URL has worked before.

import { DEFAULT_HANDSHAKE_TIMEOUT_MS, timerMs } from "../defaults.ts";
import { messageOf } from "../ended.ts";
import { TransportError } from "../transport.ts";
import type { Connection, ConnectOptions, Transport, TransportErrorCode } from "../transport.ts";
import { BrowserConnection } from "./browser_connection.ts";
import { ServerUnavailable, subprotocolsOf, urlOf } from "./target.ts";

const WHAT_TO_CHECK = "the connection failed; check that the broker runs, that FELIX_WEB_ORIGINS " +
  "lists this page's origin, and that the browser trusts the certificate";

/**
 * Creates a dialer for browsers. The browser handles certificates, so `caCerts`, `serverName`,
 * `clientCertificate` and `localHostname` have no effect.
 */
export function browserDialer(): Pick<Transport, "connect"> {
  const reached = new Set<string>();
  return {
    async connect(options) {
      const url = urlOf(options);
      const connection = await dial(url, options, reached.has(url.href));
      reached.add(url.href);
      return connection;
    },
  };
}

function dial(url: URL, options: ConnectOptions, wasReached: boolean): Promise<Connection> {
  const { signal, handshakeTimeoutMs = DEFAULT_HANDSHAKE_TIMEOUT_MS } = options;
  return new Promise((resolve, reject) => {
    let socket: WebSocket | undefined;
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
    };
    const fail = (code: TransportErrorCode, reason: string, cause?: unknown): void => {
      if (isSettled) return;
      settle();
      socket?.close();
      reject(new TransportError(code, `WebSocket ${url}: ${reason}`, 0, { cause }));
    };
    const onAbort = (): void => fail("dial_failed", "cancelled", signal?.reason);
    const timer = setTimeout(() => {
      fail("timeout", `no handshake within ${handshakeTimeoutMs} ms`);
    }, timerMs(handshakeTimeoutMs));
    if (signal?.aborted) return onAbort();
    signal?.addEventListener("abort", onAbort);
    try {
      socket = new WebSocket(url, subprotocolsOf(options));
    } catch (cause) {
      return fail("dial_failed", messageOf(cause), cause);
    }
    socket.onclose = () =>
      fail("dial_failed", WHAT_TO_CHECK, wasReached ? new ServerUnavailable(url.href) : undefined);
    socket.onopen = () => {
      const address = `${url.hostname}:${options.port}`;
      const { closed } = new BrowserConnection(socket, address, options, (connection) => {
        settle();
        resolve(connection);
      });
      void closed.then(({ reason }) => fail("handshake_failed", reason));
    };
  });
}
