// Formats host and port. IPv6 literals get brackets; an IPv4-mapped address from a dual-stack
// socket (`::ffff:1.2.3.4`) is shown as plain IPv4.

import { isIP } from "node:net";

const MAPPED_IPV4 = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;

/** `hostname` and `port` as `host:port`, `[host]:port` for IPv6. */
export function formatAddress(hostname: string, port: number): string {
  const plain = MAPPED_IPV4.exec(hostname)?.[1] ?? hostname;
  return plain.includes(":") ? `[${plain}]:${port}` : `${plain}:${port}`;
}

/** Whether a socket's peer address is on the loopback interface. */
export function isLoopback(address: string): boolean {
  return address === "::1" || /^(?:::ffff:)?127\./i.test(address);
}

/** Whether `hostname` is an IP literal (no brackets). */
export function isIpLiteral(hostname: string): boolean {
  return isIP(hostname) !== 0;
}
