// The Raft listener under large bodies and resumed TLS sessions (spec/raft.md §7).

import { assert, assertEquals, assertLess } from "@std/assert";
import { answeredInTurn, memoryGrowthMib } from "../../tests/support/clusters/tls_probes.ts";
import { peerHeaders } from "./access.ts";
import { CountingLink, identityOf, Receiver } from "./testing/peers_fixture.ts";
import { MEMBER_TLS } from "./testing/tls_fixture.ts";

for (
  const [name, headers] of [["a member", peerHeaders(identityOf(1), 2)], [
    "a refused client",
    {},
  ]] as const
) {
  Deno.test(`raft listener: memory stays bounded under a large body of ${name}`, async () => {
    const fixture = import.meta.resolve("./testing/peers_fixture.ts");
    const source = `const { Receiver } = await import("${fixture}");
      const listener = await new Receiver().listen(0, ${JSON.stringify(MEMBER_TLS)});`;
    const lines = Object.entries({ ...headers, host: "a", "content-length": 2 ** 29 })
      .map(([name, value]) => `${name}: ${value}\r\n`);
    const head = `POST /internal/raft/status HTTP/1.1\r\n${lines.join("")}\r\n`;
    assertLess(await memoryGrowthMib(source, MEMBER_TLS, head), 128);
  });
}

Deno.test("raft listener: a resumed session is refused", async () => {
  const listener = await new Receiver().listen(0, MEMBER_TLS);
  try {
    assertEquals(await answeredInTurn([listener.port, listener.port], MEMBER_TLS), [true, false]);
  } finally {
    await listener.close();
  }
});

Deno.test("raft listener: a member reconnects over TLS at the first attempt", async () => {
  const listener = await new Receiver().listen(0, MEMBER_TLS);
  try {
    for (let round = 0; round < 4; round++) {
      const link = new CountingLink(listener.port, {}, MEMBER_TLS);
      const answer = await link.request("alive", new Uint8Array(0), 10_000);
      link.close();
      assert(answer !== null);
    }
  } finally {
    await listener.close();
  }
});
