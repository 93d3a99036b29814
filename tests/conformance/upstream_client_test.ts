// What upstream's clients of 0.8 need (spec/wire.md §5.6, §5.10): the requests that its Rust client
// of 0.8.1 was recorded to send get answers like those that it accepted, and older clients get none
// of the new layouts.

import { assert, assertEquals } from "@std/assert";
import { decodeEventBatch } from "@felix/wire";
import { DevBroker } from "../support/servers.ts";
import { BaselineClient, NEWEST_OFFER, seen } from "./baseline_client.ts";
import { concat, frame, json, publish, readAck, readJson, textOf, uint } from "./frames.ts";
import type { Publish, RawFrame } from "./frames.ts";
import { type FrameStream, FULL_OFFER, RawConnection, type RawStream } from "./raw_client.ts";
import { vectors } from "./vectors.ts";

const OFFER = {
  ...FULL_OFFER,
  client_flags: 0x9fff,
  client_features_hi: 0x3ff,
  client_flags_ext: 3,
};
const NAMES = { tenant_id: "t1", namespace: "default" };

/** The frames of one call on one QUIC stream (spec/interop.md §9). */
interface Exchange {
  readonly name: string;
  readonly stream: "bi" | "uni";
  readonly connection: number;
  readonly quic_stream: number;
  readonly differs?: string;
  readonly frames: readonly { seq: number; dir: "c2b" | "b2c"; hex: string; note?: string }[];
}

const CATALOG = {
  tenants: [{
    id: "t1",
    namespaces: [{
      name: "default",
      streams: [
        ...["one", "trim", "work"].map((name) => ({ name })),
        ...["wide", "named"].map((name) => ({ name, shards: 4 })),
        { name: "cm", shards: 2 },
        { name: "mem", durable: false },
      ],
      caches: [{ name: "c" }, { name: "cw", shards: 4 }],
    }],
  }],
};

/** The bits that the client requires of `auth_ok`. */
const REQUIRED = {
  server_flags: 0xffff,
  server_features: 0x762d_7e24,
  server_features_hi: 0x19f,
  server_flags_ext: 2,
};

function frameOf(hex: string): RawFrame {
  const bytes = Uint8Array.fromHex(hex);
  return { flags: bytes[6]! << 8 | bytes[7]!, payload: bytes.subarray(12) };
}

/** What the client relies on in a frame, without the ids and times that differ between runs. */
function essenceOf(raw: RawFrame): unknown[] {
  if ((raw.flags & 0x0010) !== 0) return [[raw.flags & 0x1000, raw.payload[0]]];
  if (raw.flags !== 0) {
    const batch = decodeEventBatch(raw.flags, raw.payload, true);
    return batch.payloads.map((payload, at) => ({
      text: textOf(payload),
      offset: batch.baseOffset === undefined ? null : Number(batch.baseOffset) + at,
      gap: at === 0 && batch.skippedBefore > 0n ? [batch.skippedBefore, batch.skipReason] : null,
      block: batch.blocks?.[at]?.toHex() ?? "",
    }));
  }
  const message = readJson(raw);
  if (message["type"] === "auth_ok") {
    return [Object.entries(REQUIRED).map(([word, bits]) => bits & ~Number(message[word]))];
  }
  const { type, code, retry, claims, records = [] } = message;
  const members = type === "error" ? [] : Object.keys(message).sort();
  const reasons = (records as Record<string, unknown>[]).map((each) => each["skipped_reason"]);
  return [{ type, code, retry, claims, members, reasons }];
}

/** Sends the recorded requests of a client to a broker, and compares what comes back. */
class Replay implements AsyncDisposable {
  readonly #connections = new Map<number, RawConnection>();
  readonly #streams = new Map<string, RawStream>();
  /** By connection and recorded id, the id of a subscription in this run. */
  readonly #ids = new Map<string, unknown>();
  /** By connection and that id, the event streams that the broker has opened. */
  readonly #feeds = new Map<string, FrameStream>();

  constructor(readonly broker: DevBroker, readonly token: string) {}

  async call(exchanges: readonly Exchange[]): Promise<void> {
    const steps = exchanges.filter(({ stream }) => stream === "bi")
      .flatMap((exchange) => exchange.frames.map((each) => ({ ...each, exchange })))
      .sort((one, other) => one.seq - other.seq);
    for (const { exchange, dir, hex } of steps) {
      const stream = await this.#streamOf(exchange);
      if (dir === "c2b") await this.#send(stream, hex);
      else if (hex !== "") this.#compare(exchange, await stream.frame(), frameOf(hex));
    }
    for (const exchange of exchanges) {
      if (exchange.frames[0]!.note === "event_stream_hello") await this.#compareEvents(exchange);
    }
  }

  async #send(stream: RawStream, hex: string): Promise<void> {
    if (hex === "") return await stream.finish();
    const recorded = frameOf(hex);
    const message = recorded.flags === 0 ? readJson(recorded) : {};
    const isAuth = message["type"] === "auth";
    await stream.offer(isAuth ? json({ ...message, token: this.token }) : Uint8Array.fromHex(hex));
  }

  #compare({ name, connection, differs }: Exchange, got: RawFrame, recorded: RawFrame): void {
    if (differs === undefined) assertEquals([name, essenceOf(got)], [name, essenceOf(recorded)]);
    const id = recorded.flags === 0 ? readJson(recorded)["subscription_id"] : undefined;
    if (id !== undefined) this.#ids.set(`${connection} ${id}`, readJson(got)["subscription_id"]);
  }

  async #compareEvents({ name, connection, frames }: Exchange): Promise<void> {
    const [hello, ...rest] = frames.filter(({ hex }) => hex !== "").map(({ hex }) => frameOf(hex));
    const id = this.#ids.get(`${connection} ${readJson(hello!)["subscription_id"]}`);
    while (!this.#feeds.has(`${connection} ${id}`)) {
      const feed = await this.#connections.get(connection)!.acceptEvents();
      this.#feeds.set(`${connection} ${(await feed.message())["subscription_id"]}`, feed);
    }
    const recorded = rest.flatMap(essenceOf);
    const got: unknown[] = [];
    while (got.length < recorded.length) {
      got.push(...essenceOf(await this.#feeds.get(`${connection} ${id}`)!.frame()));
    }
    assertEquals([name, got.slice(0, recorded.length)], [name, recorded]);
  }

  async #streamOf({ connection, quic_stream }: Exchange): Promise<RawStream> {
    if (!this.#connections.has(connection)) {
      this.#connections.set(connection, await RawConnection.connect(this.broker));
    }
    const key = `${connection} ${quic_stream}`;
    if (!this.#streams.has(key)) {
      this.#streams.set(key, await this.#connections.get(connection)!.open());
    }
    return this.#streams.get(key)!;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections.values()) await connection[Symbol.asyncDispose]();
  }
}

Deno.test("the recorded calls of upstream's client of 0.8.1 are served", async () => {
  const env = { FELIX_RECORD_PUBLISHERS: "true" };
  await using broker = await DevBroker.start({ durable: true, catalog: CATALOG, env });
  const onStreams = ["stream.publish", "stream.subscribe", "stream.trim", "group.manage"];
  const token = await broker.mintToken([
    ...onStreams.map((action) => `${action}:stream:t1/*/*`),
    ...["cache.read", "cache.write"].map((action) => `${action}:cache:t1/*/*`),
    "node.view:cluster:*",
  ], "p:dev");
  await using replay = new Replay(broker, token);
  const calls = Map.groupBy(vectors<Exchange>("captured_client_0_8_1.json"), ({ name }) => name);
  assertEquals(calls.size, 99);
  for (const exchanges of calls.values()) await replay.call(exchanges);
});

/** An acked publish that names its shard. */
function toShard(shard: number, content: Partial<Publish> = {}): Uint8Array {
  const plain = publish({ stream: "wide", payloads: ["p"], requestId: 1, ...content });
  const body = concat(uint(2, 4), plain.subarray(12, 21), uint(shard, 4), plain.subarray(21));
  return frame(0x8000 | plain[6]! << 8 | plain[7]!, body);
}

Deno.test("a publish that names its shard is stored there, whatever its key", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream(OFFER);
  const counts = [];
  for (const shard of [0, 1, 2, 3]) {
    await stream.send(toShard(shard, { key: "same" }));
    assert(readAck(await stream.frame()).ok);
    const read = { type: "stream_read", ...NAMES, stream: "wide", shard, from: 0, request_id: 2 };
    counts.push(((await stream.ask(read))["records"] as unknown[]).length);
  }
  assertEquals(counts, [1, 1, 1, 1]);
  await stream.send(toShard(8));
  assertEquals(readAck(await stream.frame()).ok, false);
});

Deno.test("named shards are offered without record headers, and only to who asks", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using connection = await RawConnection.connect(broker);
  const answers = [];
  for (const client_flags_ext of [1, 2, 3, 0xff]) {
    const { stream, answer } = await connection.authenticated({
      ...OFFER,
      ...{ client_flags_ext },
    });
    await stream.send(toShard(1));
    answers.push([answer["server_flags_ext"], readAck(await stream.frame()).ok]);
  }
  assertEquals(answers, [[1, false], [2, true], [3, true], [3, true]]);
});

Deno.test("only a client that names shards receives the reason for skipped offsets", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  const { connection } = client;
  const live = (await connection.subscribe({ start: "earliest" }, OFFER)).events;
  const older = await client.subscribe();
  await client.publish(["a", ""], ["b", ""]);
  await client.ask("trim_before", { before: 1, expected_offset: 2 });
  await client.publish(["c", ""]);
  const replayed = (await connection.subscribe({ start: "earliest" }, OFFER)).events;
  for (const events of [live, replayed]) {
    let batch;
    do {
      const { flags, payload } = await events.frame();
      batch = decodeEventBatch(flags, payload, true);
    } while (batch.skippedBefore === 0n);
    assertEquals([batch.skippedBefore, batch.skipReason, textOf(batch.payloads[0]!)], [1n, 0, "c"]);
  }
  assertEquals((await seen(older, 3)).map(({ skipped }) => skipped), [0, 0, 1]);
  const reasons = [];
  for (const [group, offer] of [["new", OFFER], ["old", NEWEST_OFFER]] as const) {
    const poll = {
      type: "group_poll",
      ...NAMES,
      stream: "events",
      shard: 0,
      group,
      max_records: 9,
    };
    const { records } = await (await connection.stream(offer)).ask({ ...poll, request_id: 1 });
    const { skipped_before, skipped_reason } = (records as Record<string, unknown>[]).at(-1)!;
    reasons.push([skipped_before, skipped_reason]);
  }
  assertEquals(reasons, [[1, "removed"], [1, undefined]]);
});
