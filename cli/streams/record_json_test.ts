// Records as lines of JSON: what an export adds for Kafka records, and what an import refuses.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import type { StoredRecord } from "@felix/client";
import { jsonLine } from "../output/text.ts";
import { parseRecord, storedMembers } from "./record_json.ts";

Deno.test("an export has a Kafka record's timestamp and null value", () => {
  const record: Partial<StoredRecord> = {
    offset: 1n,
    headers: [],
    producerTime: new Date(0),
    isNull: true,
  };
  assertEquals(
    jsonLine(storedMembers(0, record as StoredRecord)),
    '{"shard":0,"offset":1,"producer_time":"1970-01-01T00:00:00.000Z","is_null":true}\n',
  );
});

Deno.test("a line that cannot be stored as it is written is refused", () => {
  const reasons = {
    "[]": "one JSON object",
    "{}": "needs payload",
    '{"payload":{"a":1}}': "payload must be a string",
    '{"payload":"\\ud800"}': "surrogate",
    '{"payload_base64":"!"}': "must be base64",
    '{"payload":"a","payload_base64":"YQ=="}': "both",
    '{"payload":"a","shard":"1"}': "whole number",
    '{"payload":"a","shard":-1}': "whole number",
    '{"payload":"a","subject":"new","record_key":"old"}': "make them equal",
    '{"payload":"a","headers":{"a":"b"}}': "headers must be a list",
    '{"payload":"a","headers":[{"name":"a"}]}': "headers must be a list",
    [`{"payload":"a","headers":[{"name":"${"ü".repeat(40_000)}","value":""}]}`]: "at most",
  };
  for (const [line, reason] of Object.entries(reasons)) {
    assertThrows(() => parseRecord(new TextEncoder().encode(line)), InvalidArgumentError, reason);
  }
});
