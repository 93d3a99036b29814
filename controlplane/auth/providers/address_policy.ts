// SSRF protection for identity provider URLs (spec/auth.md §5). Tenant administrators choose the
// URLs that this process fetches, so private, link-local and metadata addresses are blocked.
// Loopback is allowed.

import { BlockList, isIP } from "node:net";

/** Exceptions that an operator can enable. */
export interface AddressPolicy {
  /** Allows `http` to any host, including private ones. */
  readonly allowInsecureHttp: boolean;
  /** Allows hosts with private addresses. */
  readonly allowPrivate: boolean;
}

const PRIVATE_V4: readonly [string, number][] = [
  ["0.0.0.0", 8],
  ["10.0.0.0", 8],
  ["100.64.0.0", 10],
  ["169.254.0.0", 16],
  ["172.16.0.0", 12],
  ["192.0.0.0", 24],
  ["192.168.0.0", 16],
  ["198.18.0.0", 15],
  ["224.0.0.0", 3],
];

/** The publicly routed IPv6 range, and the IPv4 tunnel ranges inside it. */
const PUBLIC_V6 = blockList([["2000::", 3]], "ipv6");
const TUNNELS_V6 = blockList([["2001::", 32], ["2002::", 16]], "ipv6");
/** NAT64 addresses (RFC 6052). */
const TRANSLATED_V6 = blockList([["64:ff9b::", 96]], "ipv6");
const BLOCKED_V4 = blockList(PRIVATE_V4, "ipv4");

/** Why the URL is not allowed, before resolving its host; `null` if it is. */
export function faultOfUrl(text: string, policy: AddressPolicy): string | null {
  const url = URL.parse(text);
  if (url === null) return "it is not a URL";
  if (url.username !== "" || url.password !== "") return "it contains credentials";
  const host = hostOf(url);
  const plain = url.protocol === "http:";
  if (!plain && url.protocol !== "https:") return "it is neither https nor http";
  if (plain && !policy.allowInsecureHttp && !isLoopback(host)) return "it is not https";
  return isIP(host) === 0 ? null : faultOfAddresses([host], policy);
}

/** Why a host with these addresses is not allowed; `null` if it is. */
export function faultOfAddresses(
  addresses: readonly string[],
  policy: AddressPolicy,
): string | null {
  if (policy.allowPrivate || policy.allowInsecureHttp) return null;
  return addresses.every(isPublicOrLoopback) ? null : "its host has a private address";
}

/** The host of `url` in the form for DNS lookups: an IPv6 address has no brackets. */
export function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, "");
}

function isLoopback(host: string): boolean {
  if (isIP(host) === 4) return host.startsWith("127.");
  return host === "::1" || host === "localhost" || host.endsWith(".localhost");
}

function isPublicOrLoopback(address: string): boolean {
  const family = isIP(address);
  if (family === 0) return false;
  if (family === 4) return !BLOCKED_V4.check(address, "ipv4");
  // Allow loopback. Block an address with a zone (`fe80::1%eth0`), because it is link-local.
  if (address === "::1" || address.includes("%")) return address === "::1";
  if (TRANSLATED_V6.check(address, "ipv6")) return !BLOCKED_V4.check(insideOf(address), "ipv4");
  return PUBLIC_V6.check(address, "ipv6") && !TUNNELS_V6.check(address, "ipv6");
}

/** The IPv4 address in the last 32 bits of an IPv6 address. */
function insideOf(address: string): string {
  const [low = "0", high = "0"] = new URL(`http://[${address}]`).hostname
    .slice("[64:ff9b::".length, -1).split(":").reverse();
  const bits = [high, low].map((group) => parseInt(group || "0", 16));
  return bits.flatMap((group) => [group >> 8, group & 255]).join(".");
}

function blockList(
  subnets: readonly (readonly [string, number])[],
  family: "ipv4" | "ipv6",
): BlockList {
  const list = new BlockList();
  for (const [address, prefix] of subnets) list.addSubnet(address, prefix, family);
  return list;
}
