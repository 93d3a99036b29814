// Idempotent producers over the wire (spec/wire.md §4.4, §5.4, §8.3; spec/semantics.md §12 ID1 to
// ID7): both frame forms, ordered JSON responses, negotiated errors, and what survives a restart or
// kill.

import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, json, type Publish, publish, readAck, requestIdOf } from "./frames.ts";
import {
  FULL_OFFER,
  NO_OFFER,
  type Offer,
  offerWithout,
  RawConnection,
  type RawStream,
} from "./raw_client.ts";

const IDEMPOTENT_PRODUCER = 0x0200;
const SEQUENCE_REUSED = 0x4000;
const BINARY_IDEMPOTENT = 0x0100;

/** Wraps a test so that it runs with a new connection to the shared broker. */
function connected(body: (world: World) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    await using connection = await RawConnection.connect(broker);
    await body(new World(connection, namespace));
  };
}

/** A protocol stream to a broker, with helpers that send idempotent producer batches on it. */
class World {
  #requestId = 0;
  #stream: RawStream | null = null;

  constructor(readonly connection: RawConnection, readonly namespace = "default") {}

  /** The tenant, namespace and stream fields of a JSON publish. */
  get names() {
    return { tenant_id: "t1", namespace: this.namespace, stream: "events" };
  }

  /** Builds a binary publish frame for this test's namespace. */
  publish(content: Omit<Publish, "namespace">): Uint8Array {
    return publish({ ...content, namespace: this.namespace });
  }

  async open(offer: Offer = FULL_OFFER): Promise<RawStream> {
    return this.#stream = await this.connection.stream(offer);
  }

  /** Builds the frame for a batch of producer `id`. */
  frame(id: number, sequence: number, payloads: string[], form: "binary" | "json"): Uint8Array {
    const requestId = ++this.#requestId;
    if (form === "binary") {
      const producer = { id: BigInt(id), sequence: BigInt(sequence) };
      return this.publish({ payloads, requestId, ackMode: 2, producer });
    }
    return json({
      type: "publish_idempotent",
      ...this.names,
      payloads: payloads.map(btoa),
      request_id: requestId,
      producer_id: id,
      sequence,
    });
  }

  /** Sends a batch, checks the response's request id, and returns the rest of the response. */
  async send(
    id: number,
    sequence: number,
    payloads: string[],
    form: "binary" | "json" = "binary",
  ): Promise<Record<string, unknown>> {
    const stream = this.#stream ?? await this.open();
    await stream.send(this.frame(id, sequence, payloads, form));
    const { request_id, message: _, ...answer } = await stream.message();
    assertEquals(request_id, this.#requestId);
    return answer;
  }
}

const ok = (offset?: number) => ({
  type: "publish_ok",
  ...(offset === undefined ? {} : { offset }),
});
const refused = (reason: unknown) => ({ type: "publish_refused", reason });

function scenarios(durable: boolean): SharedTest {
  const at = (offset: number) => ok(durable ? offset : undefined);
  return connected(async (world) => {
    assertEquals(await world.send(7, 3, ["a"]), refused("unknown_producer"));
    for (const form of ["binary", "json", "binary"] as const) {
      assertEquals(await world.send(7, 0, ["a", "b"], form), at(0));
    }
    assertEquals(await world.send(7, 2, ["c"]), refused({ sequence_gap: { expected: 1 } }));
    for (let next = 1; next <= 70; next++) {
      const form = next % 2 === 0 ? "binary" : "json";
      assertEquals(await world.send(7, next, [`r${next}`], form), at(next + 1));
    }
    assertEquals(await world.send(7, 0, ["a", "b"]), refused("sequence_expired"));
    assertEquals(await world.send(7, 10, ["r10"]), at(11));
    assertEquals(await world.send(7, 10, ["other"], "json"), refused("sequence_reused"));
    const stream = await world.open();
    await stream.send(concat(...[1, 2].map(() => world.frame(7, 71, ["twice"], "binary"))));
    const both = [await stream.message(), await stream.message()];
    assertEquals(both.map(({ offset }) => offset), durable ? [72, 72] : [undefined, undefined]);
    assertEquals(await world.send(8, 0, ["after"]), at(73));
    const { connection, namespace } = world;
    const { events } = await connection.subscribe({ start: "earliest", namespace });
    assertEquals((await events.events(74)).length, 74);
    events.cancel();
  });
}

const offered = connected(async ({ connection }) => {
  const { answer } = await connection.authenticated(FULL_OFFER);
  const features = IDEMPOTENT_PRODUCER | SEQUENCE_REUSED;
  assertEquals(Number(answer["server_features"]) & features, features);
  assertEquals(Number(answer["server_flags"]) & BINARY_IDEMPOTENT, BINARY_IDEMPOTENT);
});

const randomIds = connected(async ({ connection }) => {
  const stream = await connection.stream();
  const ids = new Set<number>();
  for (let request_id = 1; request_id <= 50; request_id++) {
    const answer = await stream.ask({ type: "producer_init", request_id });
    assertEquals([answer["type"], answer["request_id"]], ["producer_init_ok", request_id]);
    const id = Number(answer["producer_id"]);
    assert(Number.isSafeInteger(id) && id >= 1);
    ids.add(id);
  }
  assertEquals(ids.size, 50);
});

const reusedSequences = connected(async (world) => {
  await world.open(offerWithout(SEQUENCE_REUSED));
  assertEquals(await world.send(7, 0, ["a"]), ok(0));
  assertEquals(await world.send(7, 1, ["b"]), ok(1));
  assertEquals(await world.send(7, 0, ["other"]), ok(0));
  assertEquals(await world.send(7, 2, ["c"]), ok(2), "nothing was written");
});

const refusals = connected(async (world) => {
  await world.open(NO_OFFER);
  assertEquals(await world.send(7, 0, ["a"]), ok());
  assertEquals(await world.send(7, 2, ["c"], "json"), { type: "publish_error" });
});

const notWritten = connected(async (world) => {
  const stream = await world.open();
  const producer = { id: 7n, sequence: 0n };
  const invalid = { type: "publish_error", code: "invalid_request", retry: "fatal" };
  const notFound = { type: "publish_error", code: "not_found", retry: "retry_after" };
  const batch = { type: "publish_idempotent", ...world.names, producer_id: 7, sequence: 0 };
  const answers: [Uint8Array, Record<string, unknown>][] = [
    [world.publish({ payloads: [], requestId: 1, ackMode: 2, producer }), invalid],
    [world.publish({ stream: "nowhere", payloads: ["a"], requestId: 2, producer }), notFound],
    [json({ ...batch, payloads: ["YQ=="], shard: 9, request_id: 3 }), invalid],
  ];
  for (const [frame, expected] of answers) {
    await stream.send(frame);
    const { request_id: _, message: __, ...answer } = await stream.message();
    assertEquals(answer, expected);
  }
  await stream.send(world.publish({ tenant: "t2", payloads: ["a"], requestId: 4, producer }));
  const { ok: isOk, requestId, message } = readAck(await stream.frame());
  assertEquals([isOk, requestId, message], [false, 4, "forbidden"]);
  await stream.send(world.publish({ payloads: ["a"], requestId: 5, producer }));
  assertEquals((await stream.message())["offset"], 0);
});

const keepsOrder = connected(async (world) => {
  const stream = await world.open();
  const COUNT = 400;
  const frames = Array.from({ length: COUNT }, (_, at) => {
    const requestId = at + 1;
    const producer = { id: 5n, sequence: BigInt(Math.floor(at / 4)) };
    switch (at % 4) {
      case 0:
        return world.publish({ payloads: [`i${at}`], requestId, producer });
      case 1:
        return world.publish({ payloads: [`p${at}`], requestId });
      case 2:
        return world.publish({ payloads: [`i${at - 2}`], requestId, producer });
      default:
        return world.publish({ payloads: ["x"], requestId, producer: { id: 6n, sequence: 9n } });
    }
  });
  const reading = (async () => {
    const ids: number[] = [];
    while (ids.length < COUNT) ids.push(requestIdOf(await stream.frame()));
    return ids;
  })();
  for (let from = 0; from < COUNT; from += 50) {
    await stream.send(concat(...frames.slice(from, from + 50)));
  }
  assertEquals(await reading, frames.map((_, at) => at + 1));
  const { connection, namespace } = world;
  const { events } = await connection.subscribe({ start: "earliest", namespace });
  assertEquals((await events.events(COUNT / 2)).length, COUNT / 2);
  events.cancel();
});

testsOnOneBroker("idempotent producers on durable streams", { durable: true }, {
  "retries are stored once; gaps and reused sequences are refused [ID1 to ID6]": scenarios(true),
  "the broker offers idempotent producers": offered,
  "without SEQUENCE_REUSED, a different batch with a used sequence is a duplicate": reusedSequences,
  "a client that negotiated no features gets a sequence gap as `publish_error`": refusals,
  "an invalid batch gets `publish_error`, and later batches are still accepted": notWritten,
  "responses to mixed idempotent and plain publishes arrive in request order": keepsOrder,
});

testsOnOneBroker("idempotent producers in memory", {}, {
  "retries are stored once; gaps and reused sequences are refused [ID1 to ID6]": scenarios(false),
  "the broker offers idempotent producers": offered,
  "producer ids are random and below 2^53": randomIds,
});

Deno.test("an idempotent publish is acked after its write, even if others ack early", async () => {
  await using broker = await DevBroker.start({
    durable: true,
    env: { FELIX_ACK_ON_COMMIT: "false" },
  });
  await using connection = await RawConnection.connect(broker);
  const world = new World(connection);
  await world.open(offerWithout(0x0008_0000));
  assertEquals(await world.send(7, 0, ["a"]), ok(0));
  assertEquals(await world.send(7, 2, ["c"]), refused({ sequence_gap: { expected: 1 } }));
});

Deno.test("producer state survives a restart and a kill [ID7 IP1]", async () => {
  await using broker = await DevBroker.start({
    durable: true,
    env: { FELIX_DURABLE_SEGMENT_BYTES: "65536" },
  });
  const record = "x".repeat(3000);
  for (const [round, stop] of ["restart", "kill", "restart"].entries()) {
    await using connection = await RawConnection.connect(broker);
    const world = new World(connection);
    const from = round * 50;
    if (from > 0) assertEquals(await world.send(7, from - 1, [record]), ok(from - 1));
    for (let next = from; next < from + 50; next++) {
      assertEquals(await world.send(7, next, [record]), ok(next));
    }
    assertEquals(await world.send(7, from + 51, [record]), {
      ...refused({ sequence_gap: { expected: from + 50 } }),
    });
    if (stop === "kill") await broker.kill();
    await broker.restart();
  }
});

Deno.test("a producer writes each record once across restarts and kills", async () => {
  // Use a fixed port, so that the client can reconnect after the restart.
  const port = await freeUdpPort();
  const env = { FELIX_DURABLE_SEGMENT_BYTES: "65536" };
  await using broker = await DevBroker.start({ durable: true, env, port });
  const options = {
    requestTimeoutMs: 60_000,
    reconnect: { attempts: 1000, backoffMs: 20, maxBackoffMs: 100 },
  };
  await using felix = await connectTo(broker, options);
  await using producer = await felix.stream("events").producer();
  const text = (at: number) => `record ${at} ${"x".repeat(at % 300)}`;
  let stopped = false;
  const stopping = (async () => {
    for (const stop of ["kill", "restart", "kill"]) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      if (stop === "kill") await broker.kill();
      await broker.restart();
    }
    stopped = true;
  })();
  const offsets: (bigint | null)[] = [];
  while (!stopped || offsets.length < 500) {
    const from = offsets.length;
    const batches = Array.from({ length: 100 }, (_, at) => [text(from + at)]);
    offsets.push(...(await producer.publishBatches(batches)).map(({ offset }) => offset));
  }
  await stopping;
  assertEquals(offsets, offsets.map((_, at) => BigInt(at)));
  await using other = await connectTo(broker, options);
  await using subscription = await other.stream("events").subscribe({ start: "earliest" });
  const seen: string[] = [];
  while (seen.length < offsets.length) {
    for (const event of await subscription.readBatch(100)) seen.push(event.text());
  }
  assertEquals(seen, offsets.map((_, at) => text(at)));
});
