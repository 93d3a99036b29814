// Binary adds and receipts mean the same as their JSON, and damage is refused.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { ByteWriter } from "../byte_writer.ts";
import { HEADER_BYTES } from "../frame.ts";
import { decodeMessage } from "../json/json_decode.ts";
import type { Message } from "../messages/messages.ts";
import { WireError } from "../wire_error.ts";
import { AddReader, AddWriter, BINARY_ADD } from "./job_adds.ts";

const name = fc.constantFrom("a", "b", 'é"');
const u64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const payload = fc.uint8Array({ maxLength: 8 }).map((bytes) => new Uint8Array(bytes));
const record = (needed: object, optional: object = {}) =>
  fc.record({ ...needed, ...optional }, {
    requiredKeys: Object.keys(needed) as never[],
    noNullPrototype: true,
  });
const add = record({
  ...{ type: fc.constant("deno.job_add"), tenant_id: name, namespace: name, stream: name },
  ...{ shard: fc.nat(1), request_id: u64, producer: name, sequence: fc.nat() },
  jobs: fc.array(
    fc.oneof({ arbitrary: record({ payload }), weight: 9 }, record({ payload, id: name })),
  ),
}, { group: name, shards: fc.nat(1), routing: fc.constant("jump_hash"), sent_ms: u64 });
const receipt = record({}, {
  offset: u64,
  duplicate: fc.constant(true),
  origin: name,
  nonce: fc.nat(),
});
const run = fc.tuple(fc.nat(), fc.nat(3), record({}, { origin: name })).map((
  [first, length, rest],
) => Array.from({ length }, (_, at) => ({ offset: BigInt(first + at), ...rest })));
const added = record(
  { type: fc.constant("deno.job_added"), request_id: u64, jobs: fc.oneof(run, fc.array(receipt)) },
  { log_id: name, clock_ms: u64 },
);
const message = fc.oneof(add, added) as unknown as fc.Arbitrary<Message>;

function payloadOf(writer: AddWriter, message: Message): Uint8Array {
  const out = new ByteWriter();
  writer.encode(message, out);
  return out.written().slice(HEADER_BYTES);
}

Deno.test("the adds and receipts of a stream decode as they were, in either form", async () => {
  const binary = new Set<string>();
  await fc.assert(fc.property(fc.array(message, { maxLength: 20 }), (messages) => {
    const [writer, reader] = [new AddWriter(), new AddReader()];
    // Each is also sent with one member of its predecessor, so that most of a head repeats.
    const mixed = messages.flatMap((each, at) => {
      const other = messages.find((one, index) => index > at && one.type === each.type) ?? {};
      return Object.entries(other).flatMap(([key, value]) => [each, { ...each, [key]: value }]);
    });
    for (const sent of mixed) {
      const bytes = payloadOf(writer, sent);
      if (bytes[0] === BINARY_ADD) binary.add(sent.type);
      assertEquals(bytes[0] === BINARY_ADD ? reader.decode(bytes) : decodeMessage(bytes), sent);
    }
  }));
  assertEquals(binary.size, 2);
});

Deno.test("a damaged binary frame is malformed, or decodes to a bounded message", async () => {
  await fc.assert(
    fc.property(message, fc.nat(), fc.nat(255), fc.boolean(), (sent, at, byte, isCut) => {
      const bytes = payloadOf(new AddWriter(), sent);
      bytes[at % bytes.length] = byte;
      try {
        const { jobs } = new AddReader().decode(
          isCut ? bytes.subarray(0, at % bytes.length) : bytes,
        );
        assert(jobs.length < 100_000);
      } catch (error) {
        assert(error instanceof WireError, String(error));
      }
    }),
    { numRuns: 1000 },
  );
});
