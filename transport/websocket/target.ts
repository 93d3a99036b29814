// Shared by both WebSocket clients: the URL and subprotocols to dial, and the error for a server
// that is temporarily down. Has no runtime-specific imports.

import { type CommonOptions, type ConnectOptions, TransportError } from "../transport.ts";

/**
 * The WebSocket subprotocols: the TCP engine's ALPN ids with `/` replaced by `-`, since a
 * subprotocol cannot contain `/` (RFC 6455 §4.1).
 */
export function subprotocolsOf({ alpn = [] }: CommonOptions): string[] {
  return (alpn.length === 0 ? ["felix/1"] : alpn).map((id) => `qmux-02.${id.replaceAll("/", "-")}`);
}

/** The URL to dial. @throws {TransportError} `dial_failed` if `options` do not form a valid URL */
export function urlOf({ hostname, port, webSocket = {} }: ConnectOptions): URL {
  const host = hostname.includes(":") ? `[${hostname}]` : hostname;
  const base = `${webSocket.plaintext ? "ws" : "wss"}://${host}:${port}`;
  try {
    return Object.assign(new URL(base), { pathname: webSocket.path ?? "/" });
  } catch (cause) {
    throw new TransportError("dial_failed", `not a WebSocket address: ${base}`, 0, { cause });
  }
}

/** The cause of a failed dial when the server is down, as opposed to refusing this client. */
export class ServerUnavailable extends Error {
  override readonly name = "ServerUnavailable";
  readonly code = "server_unavailable";
}
