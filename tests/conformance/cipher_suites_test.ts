// Tests `FELIX_TLS_CIPHER_SUITES` on a real broker: it is enforced on TCP, and disables QUIC.

import { tcpTransport, TransportError } from "@felix/transport";
import { assertEquals, assertRejects } from "@std/assert";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

/** The suite that Deno's client prefers. */
const PREFERRED = "TLS_AES_256_GCM_SHA384";
const OTHERS = "TLS_AES_128_GCM_SHA256,TLS_CHACHA20_POLY1305_SHA256";

async function dial({ port, ca }: DevBroker): Promise<void> {
  const target = { hostname: "127.0.0.1", port, serverName: "localhost", caCerts: [ca] };
  const connection = await tcpTransport.connect({ ...target, handshakeTimeoutMs: 20_000 });
  connection.close();
  await connection.closed;
}

testWithPermissions("a listed suite connects, another one does not, and QUIC is off", async () => {
  await using allowing = await DevBroker.start({ env: { FELIX_TLS_CIPHER_SUITES: PREFERRED } });
  await dial(allowing);
  await poll(() => allowing.stdout.includes("tcp listener started"));
  assertEquals(allowing.stdout.includes("quic listener started"), false);
  await using refusing = await DevBroker.start({ env: { FELIX_TLS_CIPHER_SUITES: OTHERS } });
  const { code } = await assertRejects(() => dial(refusing), TransportError);
  assertEquals(code, "handshake_failed");
});
