// Splitting input into requests.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { decodeRequest, encodeRequest } from "./codec.ts";
import { Frames } from "./frames.ts";

Deno.test("request frames are reassembled however the input is split into chunks", async () => {
  const bodies = fc.array(fc.uint8Array({ minLength: 1, maxLength: 200 }));
  await fc.assert(fc.property(bodies, fc.integer({ min: 1, max: 300 }), (bodies, step) => {
    const input = Uint8Array.from(bodies.flatMap((body) => [0, 0, 0, body.length, ...body]));
    const frames = new Frames();
    for (let at = 0; at < input.length; at += step) frames.push(input.slice(at, at + step), 200);
    assertEquals(bodies.map(() => frames.shift()), bodies);
    assertEquals([frames.shift(), frames.queuedBytes], [undefined, 0]);
  }));
});

Deno.test("an invalid frame length is reported before the frame's body arrives", () => {
  assertEquals(new Frames().push(Uint8Array.of(0, 0, 1, 0), 255), 256);
  assertEquals(new Frames().push(Uint8Array.of(255, 255, 255, 255), 255), 2 ** 32 - 1);
  assertEquals(new Frames().push(new Uint8Array(4), 255), 0);
});

Deno.test("a Produce above the frame limit loses only the batches that do not fit", async () => {
  const sizes = fc.array(fc.integer({ min: 0, max: 50 }), { maxLength: 2 });
  const [versions, steps] = [fc.integer({ min: 0, max: 9 }), fc.integer({ min: 1, max: 9000 })];
  await fc.assert(fc.property(sizes, sizes, versions, steps, (before, after, version, step) => {
    const request = (large: Uint8Array | null) => {
      const small = (size: number) => new Uint8Array(size).fill(size);
      const topicData = [[...before.map(small), large], after.map(small)].map((batches, at) => (
        { name: `t${at}`, partitionData: batches.map((records, index) => ({ index, records })) }
      ));
      return encodeRequest("Produce", version, 1, "client", { acks: 1, topicData });
    };
    const input = Uint8Array.of(...request(new Uint8Array(2000)), 0, 0, 0, 1, 42);
    const frames = new Frames();
    for (let at = 0; at < input.length; at += step) {
      assertEquals(frames.push(input.slice(at, at + step), 1000, 3000), null);
    }
    assertEquals(decodeRequest(frames.shift()!), decodeRequest(request(null).subarray(4)));
    assertEquals(frames.shift(), Uint8Array.of(42));
  }));
});

Deno.test("any other request above the frame limit is reported", () => {
  const name = "x".repeat(2000);
  const requests = [
    encodeRequest("Metadata", 1, 1, "", { topics: [{ name }] }),
    encodeRequest("Produce", 9, 1, "", { topicData: [{ name }] }),
  ];
  for (const each of requests) assertEquals(new Frames().push(each, 1000, 3000), each.length - 4);
});
