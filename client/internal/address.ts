// Broker addresses: `host:port`, `[v6]:port`, a bare host (port 5000), a WebSocket URL, several
// separated by commas. An address that is not understood is refused, never guessed at.

import { InvalidArgumentError } from "../errors/classes.ts";

/** Default port of a broker's client listener. */
export const DEFAULT_PORT = 5000;

const WEBSOCKET_SCHEME = /^wss?:\/\//i;

export interface BrokerAddress {
  /** Host name or IP literal; an IPv6 literal has no brackets. */
  readonly host: string;
  /** Port, 1 to 65535. */
  readonly port: number;
  /** Canonical form: `host:port` or `[v6]:port`; for a URL with a path, the URL. */
  readonly text: string;
  /** Present if the address was a `ws://` or `wss://` URL. */
  readonly webSocket?: { readonly path: string; readonly plaintext: boolean };
}

/** Joins a host and a port into the canonical form. */
export function formatAddress(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

export function isIpLiteral(host: string): boolean {
  return host.includes(":") || /^\d{1,3}(\.\d{1,3}){3}$/.test(host);
}

/** Whether a host is this machine. */
export function isLocal(host: string): boolean {
  return host === "localhost" || host === "::1" || (isIpLiteral(host) && host.startsWith("127."));
}

/**
 * Parses a `ws://` or `wss://` URL. Errors do not quote it, since it may contain a secret.
 * @throws {InvalidArgumentError}
 */
export function parseWebSocketUrl(text: string): BrokerAddress {
  const refuseUrl = (problem: string): never => {
    throw new InvalidArgumentError({ message: `a WebSocket URL ${problem}`, operation: "connect" });
  };
  if (!WEBSOCKET_SCHEME.test(text) || !URL.canParse(text)) {
    refuseUrl("must look like wss://host:port/path");
  }
  const url = new URL(text);
  if (url.username || url.password || url.search || url.hash) {
    refuseUrl("must have no credentials, query or fragment: pass the token in the token option");
  }
  const plaintext = url.protocol === "ws:";
  const host = url.hostname.replace(/^\[|\]$/g, "");
  if (plaintext && !isLocal(host)) {
    refuseUrl(`for ${host} must use wss://: ws:// would send the token unencrypted`);
  }
  const port = url.port === "" ? (plaintext ? 80 : 443) : readPort(url.port, url.host);
  const path = url.pathname;
  const canonical = path === "/" ? formatAddress(host, port) : url.href;
  return { host, port, text: canonical, webSocket: { path, plaintext } };
}

function refuse(text: string): never {
  throw new InvalidArgumentError({
    message: `not a broker address: ${JSON.stringify(text)} (expected host:port)`,
    operation: "connect",
  });
}

function readPort(digits: string, whole: string): number {
  if (!/^\d{1,5}$/.test(digits)) refuse(whole);
  const port = Number(digits);
  if (port < 1 || port > 65535) refuse(whole);
  return port;
}

/** Parses one address. @throws {InvalidArgumentError} */
export function parseAddress(text: string): BrokerAddress {
  const trimmed = text.trim();
  if (WEBSOCKET_SCHEME.test(trimmed)) return parseWebSocketUrl(trimmed);
  const bracketed = /^\[([0-9a-fA-F:.]+(?:%[\w.]+)?)\](?::(.*))?$/.exec(trimmed);
  if (bracketed !== null) {
    const host = bracketed[1]!;
    if (!host.includes(":")) refuse(text);
    const port = bracketed[2] === undefined ? DEFAULT_PORT : readPort(bracketed[2], text);
    return { host, port, text: formatAddress(host, port) };
  }
  const colon = trimmed.indexOf(":");
  if (colon >= 0 && trimmed.indexOf(":", colon + 1) >= 0) {
    // Two colons and no brackets: an IPv6 literal without a port.
    if (!/^[0-9a-fA-F:.]+$/.test(trimmed)) refuse(text);
    return { host: trimmed, port: DEFAULT_PORT, text: formatAddress(trimmed, DEFAULT_PORT) };
  }
  const host = colon < 0 ? trimmed : trimmed.slice(0, colon);
  if (!/^[A-Za-z0-9_.-]+$/.test(host)) refuse(text);
  const port = colon < 0 ? DEFAULT_PORT : readPort(trimmed.slice(colon + 1), text);
  return { host, port, text: formatAddress(host, port) };
}

/**
 * Parses a list, dropping duplicates and preserving order.
 * @throws {InvalidArgumentError} when it is empty or one entry is not an address
 */
export function parseAddresses(input: string | readonly string[]): BrokerAddress[] {
  const texts = typeof input === "string" ? input.split(",") : input.flatMap((t) => t.split(","));
  const seen = new Map<string, BrokerAddress>();
  for (const text of texts) {
    const address = parseAddress(text);
    if (!seen.has(address.text)) seen.set(address.text, address);
  }
  if (seen.size === 0) refuse("");
  return [...seen.values()];
}

/** Parses an advertised address; `null` if it cannot be dialled (no port). */
export function parseAdvertisedAddress(text: string | undefined | null): BrokerAddress | null {
  if (text === undefined || text === null || !/^[^/]*:\d+$/.test(text)) return null;
  try {
    return parseAddress(text);
  } catch {
    return null;
  }
}
