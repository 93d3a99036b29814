// Sends leader-only requests to a broker that does not lead the shard (spec/wire.md §4.10). The
// test uses another worker of the same broker, which a client cannot distinguish from a broker.

import { assert, assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { offerWithout, RawConnection } from "./raw_client.ts";

const REDIRECT = 0x2;
const NAMES = { tenant_id: "t1", namespace: "default" };

const REQUESTS = [
  { type: "stream_read", from: 0 },
  { type: "offset_for_time", at_micros: 0 },
  { type: "publish_if", expected_offset: 0, payloads: ["eA=="] },
];

interface Owner {
  readonly shard: number;
  readonly node_id: string;
  readonly addr: string;
}

Deno.test("a request to a non-leader is redirected to the shard's leader", async () => {
  const env = { FELIX_BROKER_WORKERS: "2" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const question = { type: "shard_owners", ...NAMES, kind: "stream", name: "wide", request_id: 1 };
  const { owners } = await stream.ask(question) as unknown as { owners: readonly Owner[] };
  const other = owners.find(({ addr }) => !addr.endsWith(`:${broker.port}`));
  assert(other !== undefined, "both brokers have shards");
  const { shard, node_id, addr } = other;
  const plain = await connection.stream(offerWithout(REDIRECT));
  for (const request of REQUESTS) {
    const asked = { ...request, ...NAMES, stream: "wide", shard, request_id: 2 };
    assertEquals(await stream.ask(asked), { type: "not_leader", node_id, addr, generation: 0 });
    const { type, code, retry } = await plain.ask(asked);
    assertEquals([type, code, retry], ["error", "not_leader", "redirect"]);
  }
});
