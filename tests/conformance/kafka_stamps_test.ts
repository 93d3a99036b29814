// `publish_if` accepts the header `felix.kafka` only as a Kafka producer could have caused it in
// that stream (spec/kafka.md §4). Every other reserved header stays refused.

import { encodeRecordBlock } from "@felix/wire";
import type { RecordHeader } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { RawConnection } from "./raw_client.ts";

const HOUR_MS = 3_600_000;
const streams = [
  { name: "plain" },
  { name: "timed", kafka_timestamp_type: "LogAppendTime" },
  {
    name: "strict",
    kafka_configs: {
      "cleanup.policy": "compact",
      "message.timestamp.before.max.ms": `${HOUR_MS}`,
      "message.timestamp.after.max.ms": `${HOUR_MS}`,
    },
  },
].map((stream) => ({ ...stream, durable: true }));
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "own", streams }] }] };

function stamp(flags: number, bitmap: number[] = [], timestampMs = 1000): RecordHeader {
  const value = Uint8Array.of(flags, ...new Uint8Array(8), ...bitmap);
  new DataView(value.buffer).setBigInt64(1, BigInt(timestampMs));
  return { name: "felix.kafka", value };
}

const header = (name: string, bytes = 0): RecordHeader => ({ name, value: new Uint8Array(bytes) });

interface Written {
  readonly stream?: string;
  readonly payload?: string;
  readonly key?: Uint8Array;
  readonly type?: string;
}

Deno.test("a conditional publish may have the header of a Kafka record, as Kafka's", async () => {
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using connection = await RawConnection.connect(broker);
  const channel = await connection.stream();
  const ends = new Map<string, number>();
  /** Writes a plain record and one with `headers`; resolves to `ok` or the refusal's reason. */
  const write = async (headers: RecordHeader[], written: Written = {}) => {
    const { stream = "plain", payload = "", key, type = "publish_if" } = written;
    const end = ends.get(stream) ?? 0;
    const answer = await channel.ask({
      type,
      tenant_id: "t1",
      namespace: "own",
      stream,
      payloads: [btoa("first"), btoa(payload)],
      blocks: ["", encodeRecordBlock({ key, headers }).toBase64()],
      ...type === "publish_if" ? { expected_offset: end } : { ack: "per_batch" },
      request_id: 7,
    });
    if (answer["type"] === "publish_ok") {
      ends.set(stream, end + 2);
      return "ok";
    }
    assertEquals(answer["code"], "invalid_request", JSON.stringify(answer));
    return (answer["detail"] as { reason?: string } | undefined)?.reason ?? answer["message"];
  };

  assertEquals(await write([stamp(0)], { payload: "value" }), "ok");
  assertEquals(await write([stamp(1)]), "ok", "a tombstone");
  assertEquals(await write([stamp(0, [2]), header("a", 1), header("b")]), "ok", "a null header");

  const reserved = "header names with `felix.` are reserved";
  assertEquals(await write([header("a"), stamp(0)]), reserved, "not first");
  assertEquals(await write([stamp(0), stamp(0)]), reserved, "twice");
  assertEquals(await write([stamp(0), header("felix.deno.terms")]), reserved);
  assertEquals(await write([header("felix.deno.job", 20)]), reserved);
  assertEquals(await write([stamp(0)], { type: "publish_batch" }), reserved, "another request");

  const nine = Array.from({ length: 9 }, () => header("a"));
  const malformed = {
    "too short": [header("felix.kafka", 8)],
    "an unknown flag": [stamp(4)],
    "a bitmap without a null": [stamp(0, [0]), header("a")],
    "a bitmap that is too long": [stamp(0, [1, 0]), header("a")],
    "a bitmap that is too short": [stamp(0, [1]), ...nine],
    "a null header that is missing": [stamp(0, [2]), header("a")],
    "a null header with a value": [stamp(0, [1]), header("a", 1)],
  };
  for (const [what, headers] of Object.entries(malformed)) {
    assertEquals(await write(headers), "kafka_header", what);
  }
  assertEquals(await write([stamp(1)], { payload: "x" }), "kafka_header", "a tombstone's payload");

  assertEquals(await write([stamp(2)]), "kafka_timestamp_type");
  assertEquals(await write([stamp(0)], { stream: "timed" }), "kafka_timestamp_type");
  assertEquals(await write([stamp(2)], { stream: "timed" }), "ok");

  const strict = { stream: "strict", key: Uint8Array.of(1) };
  const at = (offsetMs: number) => [stamp(0, [], Date.now() + offsetMs)];
  assertEquals(await write(at(0), { stream: "strict" }), "kafka_config", "no key");
  assertEquals(await write(at(-2 * HOUR_MS), strict), "kafka_config");
  assertEquals(await write(at(2 * HOUR_MS), strict), "kafka_config");
  assertEquals(await write(at(0), strict), "ok");
  assertEquals(await write([stamp(0, [], -1)], strict), "ok", "no timestamp");
  assertEquals(await write([stamp(0)]), "ok", "no refused batch has left a record");
  await channel.finish();
});
