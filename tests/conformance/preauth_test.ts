// Limits on an unauthenticated connection (spec/wire.md §1.6): few streams, few refused tokens, and
// a single log line.

import { assert, assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { DevBroker } from "../support/servers.ts";
import { json, utf8 } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

/** Opens streams that send one byte and wait. */
async function openSilent(connection: RawConnection, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    await (await connection.open()).offer(utf8("F"));
  }
}

async function refusedTokens(broker: DevBroker): Promise<void> {
  await using good = await RawConnection.connect(broker);
  await good.assertServes();
  for (let round = 0; round < 2; round++) {
    await using connection = await RawConnection.connect(broker);
    for (let index = 0; index < 8; index++) {
      const stream = await connection.open();
      const answer = await stream.ask(connection.auth(FULL_OFFER, `wrong.${index}.token`));
      assertEquals([answer["message"], answer["code"]], ["auth failed", "unauthenticated"]);
    }
    const reason = "too many refused tokens";
    assertEquals(await connection.closed(), { by: "peer", applicationCode: 1, reason });
  }
  const name = "felix_quic_preauth_closed_total";
  assertEquals(await broker.metric(name, "refused_tokens"), 2);
  const lines = broker.stdout.split("\n").filter((line) => line.includes("auth refused"));
  assertEquals(lines.length, 1, lines.join("\n"));
  // Once a connection has a valid token, an invalid token ends only its own stream.
  for (let index = 0; index < 10; index++) {
    const stream = await good.open();
    await stream.send(json(good.auth(FULL_OFFER, "wrong")));
    assertEquals((await stream.message())["message"], "auth failed");
  }
  await good.assertServes();
}

testsOnOneBroker("an unauthenticated connection is limited", {}, {
  "only a few streams may be open before auth": async (broker) => {
    await using connection = await RawConnection.connect(broker);
    await openSilent(connection, 70).catch(() => {});
    const reason = "too many streams before authentication";
    assertEquals(await connection.closed(), { by: "peer", applicationCode: 1, reason });
    assertEquals(await broker.metric("felix_quic_preauth_closed_total", "streams"), 1);
  },
  "many streams may be open after auth": async (broker) => {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    await openSilent(connection, 200);
    assertEquals((await stream.ask({ type: "topology" }))["type"], "topology_view");
    assert(broker.alive);
  },
  "eight refused tokens close the connection and log one line": refusedTokens,
});
