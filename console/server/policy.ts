// The console's content security policy. Rule: the page runs only its own script, cannot turn text
// into markup, and connects only to its own server and to the hosts of brokers.

import type { ConsoleConfig } from "./contract.ts";

const FIXED = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
];

/** The value of the `content-security-policy` header. */
export function contentSecurityPolicy({ brokers, relay }: ConsoleConfig): string {
  const sources = new Set(["'self'", ...relay ? [] : brokers.flatMap(sourcesOf)]);
  return [...FIXED, `connect-src ${[...sources].join(" ")}`].join("; ");
}

/** The `connect-src` sources for a broker: any port of its host, since each worker has its own. */
function sourcesOf(address: string): string[] {
  // CSP has no syntax for IPv6 addresses or for host names with an underscore.
  if (/^(\[[0-9a-f:.]+\]|[\w.-]*_[\w.-]*):\d+$/i.test(address)) {
    return address.startsWith("[::1]") ? ["ws:"] : ["wss:"];
  }
  const host = /^([a-z0-9.-]+):\d+$/i.exec(address)?.[1];
  if (host === undefined) return [];
  const isLoopback = /^(localhost|127(\.\d+){3})$/.test(host);
  return [`wss://${host}:*`, ...isLoopback ? [`ws://${host}:*`] : []];
}
