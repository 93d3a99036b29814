// Which cipher suite lists prevent startup.

import { ConfigError } from "@felix/service";
import { assertEquals, assertThrows } from "@std/assert";
import { loadConfig } from "./load.ts";

const ONE = "TLS_AES_256_GCM_SHA384";
const OTHERS = "TLS_AES_128_GCM_SHA256,TLS_CHACHA20_POLY1305_SHA256";

Deno.test("a suite list that a listener cannot enforce prevents startup", () => {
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
    load(`${OTHERS}:${ONE}`, more);
  }
  const overTcp = { ...conflicts.at(-1), FELIX_INTERNAL_TRANSPORT: "tcp" };
  load(ONE, overTcp);
  assertThrows(() => load(OTHERS, overTcp), ConfigError, `connect to each other with ${ONE}`);
  assertEquals(assertThrows(() => load("RC4-MD5"), ConfigError, ONE).code, "bad_value");
});
