// Tests which entry of `X-Forwarded-For` is taken as the client's address.

import { assertEquals } from "@std/assert";
import { TrustedProxies } from "./forwarded_for.ts";

Deno.test("X-Forwarded-For is read right to left, up to the first untrusted address", () => {
  const proxies = new TrustedProxies(["10.0.0.0/8", "192.0.2.1", "fd00::/8"]);
  const rows = [
    ["10.0.0.1", "203.0.113.7", "203.0.113.7"],
    ["10.0.0.1", undefined, "10.0.0.1"],
    ["192.0.2.2", "203.0.113.7", "192.0.2.2"],
    ["10.0.0.1", "198.51.100.1, 203.0.113.7", "203.0.113.7"],
    ["10.0.0.1", "198.51.100.1, 203.0.113.7, 192.0.2.1", "203.0.113.7"],
    ["10.0.0.1", "203.0.113.7, unknown", "10.0.0.1"],
    ["10.0.0.1", "", "10.0.0.1"],
    ["::ffff:10.0.0.1", "203.0.113.7:4711", "203.0.113.7"],
    ["fd00::1", "[2001:DB8::1]:4711", "2001:db8::1"],
    ["2001:db8::2", "203.0.113.7", "2001:db8::2"],
  ] as const;
  for (const [peer, header, client] of rows) {
    assertEquals(proxies.clientOf(peer, header), client, `${peer} with ${header}`);
  }
});
