// When publishes are acknowledged and what the acks guarantee (spec/wire.md §4.3, §8.3), with and
// without negotiation.

import { assertEquals } from "@std/assert";
import type { DevBroker } from "../support/servers.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { concat, publish, requestIdOf } from "./frames.ts";
import type { Publish } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import type { Offer } from "./raw_client.ts";

const ON_COMPLETION = 0x40;
const ACK_DURABILITY = 0x100;
const PIPELINE = 0x8000;
const AS_THEY_COME: Offer = { ...FULL_OFFER, client_features_hi: 0x0f | ON_COMPLETION };

/** Sends `publishes` together, numbered from 1; returns the ids in response order. */
async function answered(
  broker: DevBroker,
  offer: Offer,
  publishes: readonly Omit<Publish, "payloads">[],
): Promise<unknown[]> {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream(offer);
  const frames = publishes.map((each, at) =>
    publish({ ...each, payloads: ["x"], requestId: at + 1, ackMode: 2 })
  );
  await stream.send(concat(...frames));
  const ids: unknown[] = [];
  while (ids.length < publishes.length) ids.push(requestIdOf(await stream.frame()));
  return ids;
}

/** Checks that durable publishes are acknowledged after a flush, and in-memory ones immediately. */
const plain: SharedTest = async (broker, namespace) => {
  const durable = { namespace, stream: "events" };
  const passing = { namespace, stream: "passing" };
  const publishes = [durable, passing, durable, passing];
  assertEquals(await answered(broker, FULL_OFFER, publishes), [1, 2, 3, 4]);
  assertEquals(await answered(broker, AS_THEY_COME, publishes), [2, 4, 1, 3]);
};

const numbered: SharedTest = async (broker, namespace) => {
  const producer = { id: 7n, sequence: 0n };
  const durable = { namespace, stream: "events" };
  const passing = { namespace, stream: "passing" };
  const publishes = [
    durable,
    { ...passing, producer },
    { ...durable, producer },
    { namespace, stream: "nowhere", producer },
    passing,
  ];
  const ids = await answered(broker, AS_THEY_COME, publishes);
  assertEquals(ids.slice(0, 2), [2, 5], "neither waits for a plain one");
  assertEquals(ids.filter((id) => id === 3 || id === 4), [3, 4], "they wait for each other");
};

const offered: SharedTest = async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const high = async (offer: Offer) =>
    Number((await connection.authenticated(offer)).answer["server_features_hi"]);
  assertEquals(await high(AS_THEY_COME) & ON_COMPLETION, ON_COMPLETION);
  const features = (FULL_OFFER.client_features! & ~PIPELINE) >>> 0;
  const windowless = await high({ ...AS_THEY_COME, client_features: features });
  assertEquals(windowless & ON_COMPLETION, 0, "only with a window");
  assertEquals(windowless & ACK_DURABILITY, ACK_DURABILITY);
};

const durability: SharedTest = async (broker, namespace) => {
  await using connection = await RawConnection.connect(broker);
  const asked = async (stream: string, offer: Offer) => {
    const names = { tenant_id: "t1", namespace, stream, request_id: 1 };
    const { type, request_id: _, ...view } = await (await connection.stream(offer)).ask({
      type: "stream_shards",
      ...names,
    });
    assertEquals(type, "stream_shards_view");
    return view;
  };
  const offer = { ...FULL_OFFER, client_features_hi: ACK_DURABILITY };
  const acks = { ack_at: "write", copies: "leader" };
  const durable = { shards: 1, ack_durability: { ...acks, fsync: "on_commit" } };
  assertEquals(await asked("events", offer), durable);
  assertEquals(await asked("passing", offer), { shards: 1, ack_durability: acks });
  assertEquals(await asked("nowhere", offer), { shards: 0 });
  assertEquals(await asked("events", FULL_OFFER), { shards: 1 });
};

testsOnOneBroker("publish responses", { durable: true }, {
  "a client may opt in to out-of-order responses": plain,
  "out-of-order responses still keep an idempotent producer's batches in order": numbered,
  "out-of-order responses are offered only to clients that pipeline publishes": offered,
  "`stream_shards` reports how durable an ack is, if the client negotiated it": durability,
});
