// Determines the address of a client behind proxies (spec/wire.md §1.11). A client can write
// anything into `X-Forwarded-For`, so an entry counts only if a trusted proxy appended it.

import { BlockList, isIP } from "node:net";

/** An address with a port, as some proxies write it, or in brackets. */
const WITH_PORT = /^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/;

/** The proxies whose `X-Forwarded-For` is trusted. */
export class TrustedProxies {
  readonly #list = new BlockList();

  /** Each entry is an IP address or a CIDR range. */
  constructor(entries: readonly string[]) {
    for (const entry of entries) {
      const [address = "", bits] = entry.split("/");
      if (bits === undefined) this.#list.addAddress(address, familyOf(address));
      else this.#list.addSubnet(address, Number(bits), familyOf(address));
    }
  }

  /** Whether the socket address `peer` is a trusted proxy. */
  has(peer: string): boolean {
    const address = ipOf(peer);
    return address !== null && this.#list.check(address, familyOf(address));
  }

  /**
   * The client's address: the first that is not a trusted proxy, checking the socket's `peer` and
   * then the header's entries from right to left.
   */
  clientOf(peer: string, forwardedFor: string | undefined): string {
    let client = ipOf(peer);
    if (client === null) return peer;
    for (const entry of forwardedFor?.split(",").reverse() ?? []) {
      const next = ipOf(entry.trim());
      if (next === null || !this.#list.check(client, familyOf(client))) break;
      client = next;
    }
    return client;
  }
}

function ipOf(text: string): string | null {
  const [, bracketed, plain] = WITH_PORT.exec(text) ?? [];
  const address = (bracketed ?? plain ?? text).toLowerCase().replace(/^::ffff:(?=\d+\.)|%.*/g, "");
  return isIP(address) === 0 ? null : address;
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
