// Tests that a development broker reuses its previous ALPN port only if binding it cannot fail.

import { assertEquals } from "@std/assert";
import { freeUdpPort } from "../../tests/support/free_ports.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { previousAlpnPort, rememberAlpnPort } from "./alpn_port.ts";

Deno.test("felix dev reuses its last run's ALPN listener port if it is still free", async () => {
  await using folder = await temporaryFolder();
  assertEquals(await previousAlpnPort(folder.path, 5000), 0);
  const port = await freeUdpPort();
  rememberAlpnPort(folder.path, `127.0.0.1:${port}`);
  assertEquals(await previousAlpnPort(folder.path, 5000), port);
  assertEquals(await previousAlpnPort(folder.path, port), 0);
  const taken = Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port });
  assertEquals(await previousAlpnPort(folder.path, 5000), 0);
  taken.close();
});
