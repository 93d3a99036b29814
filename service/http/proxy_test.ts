// Which hosts a server exempts from the proxy.

import { assertEquals } from "@std/assert";
import { noProxyFor } from "./proxy.ts";

Deno.test("loopback and the cluster's hosts are added to the operator's exemptions", () => {
  const urls = ["https://cp-1:8443", " https://[fd00::1]:8443/", "http://localhost", ""];
  const expected = ".corp,localhost,127.0.0.0/8,::1,cp-1,fd00::1";
  assertEquals(noProxyFor(urls, ".corp"), expected);
  assertEquals(noProxyFor(urls, expected), expected);
  // In Deno, `*` matches no IP address.
  assertEquals(noProxyFor([], "*"), "*,localhost,127.0.0.0/8,::1");
});
