// The message codec: round trips of every request type and version, known bytes, and limits (K1).

import { assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import {
  decodeHeader,
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  KafkaError,
  MAX_REQUEST_ELEMENTS,
  type Request,
} from "../mod.ts";
import { APIS } from "./apis.ts";
import { anyBody } from "../testing/bodies_fixture.ts";
import { concatenate } from "./writer.ts";

const hex = (text: string) => Uint8Array.fromHex(text.replaceAll(" ", ""));

function withoutPrefix(bytes: Uint8Array): Uint8Array {
  assertEquals(new DataView(bytes.buffer).getInt32(0), bytes.length - 4);
  return bytes.subarray(4);
}

for (const { name, minVersion, maxVersion, request, response } of APIS) {
  Deno.test(`${name} round-trips in every version`, async () => {
    for (let version = minVersion; version <= maxVersion; version++) {
      const property = fc.property(
        anyBody(request, version),
        anyBody(response, version),
        (body, answer) => {
          assertEquals<unknown>(
            decodeRequest(withoutPrefix(encodeRequest(name, version, 9, "app", body))),
            { api: name, version, correlationId: 9, clientId: "app", body },
          );
          const frame = withoutPrefix(concatenate(encodeResponse(name, version, 9, answer)));
          assertEquals<unknown>(decodeResponse(name, version, frame), {
            correlationId: 9,
            body: answer,
          });
        },
      );
      await fc.assert(property, { numRuns: 15 });
    }
  });
}

Deno.test("a flexible request may have a null client id and unknown tagged fields", () => {
  const request = decodeRequest(
    hex("000c 0004 00000007 ffff 01 05 02 aabb 0267 00000003 026d 00 01 09 00"),
  );
  const body: Request<"Heartbeat"> = {
    groupId: "g",
    generationId: 3,
    memberId: "m",
    groupInstanceId: null,
  };
  assertEquals(request, { api: "Heartbeat", version: 4, correlationId: 7, clientId: "", body });
});

Deno.test("only the ApiVersions response has no tagged fields in its header", () => {
  assertEquals(encodeResponse("ApiVersions", 3, 1, {}), [
    hex("0000000c 00000001 0000 01 00000000 00"),
  ]);
  assertEquals(encodeResponse("Heartbeat", 4, 1, {}), [
    hex("0000000c 00000001 00 00000000 0000 00"),
  ]);
});

Deno.test("the header of an unsupported API key or version can still be decoded", () => {
  const frame = hex("0012 0063 00000005");
  assertEquals(decodeHeader(frame), { apiKey: 18, apiVersion: 99, correlationId: 5 });
  assertEquals([decodeRequest(frame), decodeRequest(hex("7000 0000 00000005"))], [
    undefined,
    undefined,
  ]);
});

Deno.test("null is written as empty in a version that does not allow it", () => {
  const chunks = encodeResponse("JoinGroup", 6, 1, { protocolName: null });
  assertEquals(decodeResponse("JoinGroup", 6, withoutPrefix(chunks[0]!)).body.protocolName, "");
});

Deno.test("large record data is encoded as a separate chunk", () => {
  const records = new Uint8Array(10_000);
  assertStrictEquals(
    encodeResponse("Fetch", 12, 1, { responses: [{ partitions: [{ records }] }] })[1],
    records,
  );
});

Deno.test("a decoded 64-bit integer is clamped to JavaScript's safe integer range", () => {
  const { body } = decodeResponse(
    "InitProducerId",
    0,
    hex("00000001 00000000 0000 7fffffffffffffff 0000"),
  );
  assertEquals(body.producerId, Number.MAX_SAFE_INTEGER);
});

Deno.test("K1: array counts are bounded by the remaining bytes and a request limit", () => {
  assertThrows(
    () => decodeRequest(hex("0003 0001 00000001 0000 7fffffff")),
    KafkaError,
    "truncated",
  );
  const partitionIndexes = Array(MAX_REQUEST_ELEMENTS / 2).fill(0);
  const frame = encodeRequest("OffsetFetch", 1, 1, "", {
    topics: [{ partitionIndexes }, { partitionIndexes }],
  });
  assertThrows(() => decodeRequest(withoutPrefix(frame)), KafkaError, "too many");
});

Deno.test("K1: a string too long to be echoed in a response is rejected", () => {
  const frame = concatenate([
    hex("0011 0001 00000001 0000 4000"),
    new Uint8Array(0x4000).fill(0xff),
  ]);
  assertThrows(() => decodeRequest(frame), KafkaError, "longer");
});
