// `FELIX_TLS_CIPHER_SUITES` on a real broker: enforced on TCP, and no QUIC beside it.

import { tcpTransport, TransportError } from "@felix/transport";
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { ConfigError } from "@felix/service";
import { loadConfig } from "../../broker/config/load.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

/** What Deno's client prefers. */
const PREFERRED = "TLS_AES_256_GCM_SHA384";
const OTHERS = "TLS_AES_128_GCM_SHA256,TLS_CHACHA20_POLY1305_SHA256";

async function dial({ port, ca }: DevBroker): Promise<void> {
  const target = { hostname: "127.0.0.1", port, serverName: "localhost", caCerts: [ca] };
  const connection = await tcpTransport.connect({ ...target, handshakeTimeoutMs: 20_000 });
  connection.close();
  await connection.closed;
}

Deno.test("a listed suite connects, another one does not, and QUIC is off", async () => {
  await using allowing = await DevBroker.start({ env: { FELIX_TLS_CIPHER_SUITES: PREFERRED } });
  await dial(allowing);
  await poll(() => allowing.stdout.includes("tcp listener started"));
  assertEquals(allowing.stdout.includes("quic listener started"), false);
  await using refusing = await DevBroker.start({ env: { FELIX_TLS_CIPHER_SUITES: OTHERS } });
  const { code } = await assertRejects(() => dial(refusing), TransportError);
  assertEquals(code, "handshake_failed");
});

Deno.test("a list that a listener could not enforce refuses the start", () => {
  const load = (suites: string, more: Record<string, string> = {}) => {
    const env = { FELIX_JWKS_FILE: "jwks.json", FELIX_TLS_CIPHER_SUITES: suites, ...more };
    return loadConfig({ args: [], env, readFile: () => null });
  };
  const conflicts: Record<string, string>[] = [
    { FELIX_TCP_LISTENER: "off" },
    { FELIX_QUIC_ENGINE: "quiche" },
    { FELIX_QUIC_ALPN_BIND: "127.0.0.1:6000" },
    { FELIX_WEB_PLAINTEXT: "true" },
    { FELIX_INTERNAL_TLS_CERT: "c", FELIX_INTERNAL_TLS_KEY: "k", FELIX_INTERNAL_TLS_CA: "a" },
  ];
  for (const more of conflicts) {
    const { code } = assertThrows(() => load(OTHERS, more), ConfigError, Object.keys(more)[0]);
    assertEquals(code, "conflict");
    load(`${OTHERS}:${PREFERRED}`, more);
  }
  assertEquals(assertThrows(() => load("RC4-MD5"), ConfigError, PREFERRED).code, "bad_value");
});
