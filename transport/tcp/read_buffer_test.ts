// Gathering reads loses, repeats and reorders nothing, and holds back only full TLS records.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { setImmediate } from "node:timers/promises";
import { gatheringBuffer } from "./read_buffer.ts";

const RECORD_BYTES = 16_384;

/** Reads as Node's socket does: into the buffer obtained after the previous read. */
function socket() {
  const received: Uint8Array[] = [];
  const { onread, flush } = gatheringBuffer((bytes) => received.push(bytes.slice()));
  const next = onread.buffer as () => Uint8Array;
  let buffer = next();
  function read(bytes: Uint8Array) {
    buffer.set(bytes);
    onread.callback(bytes.length, buffer);
    buffer = next();
  }
  return { received, read, flush };
}

Deno.test("read buffer: all bytes are passed on in order", async () => {
  const step = fc.oneof(
    { arbitrary: fc.constant(RECORD_BYTES), weight: 20 },
    { arbitrary: fc.integer({ min: 1, max: RECORD_BYTES }), weight: 1 },
    { arbitrary: fc.constantFrom("turn", "flush"), weight: 1 },
  );
  await fc.assert(fc.property(fc.array(step, { size: "medium" }), async (steps) => {
    const { received, read, flush } = socket();
    const sent: Uint8Array[] = [];
    for (const step of steps) {
      if (step === "turn") await setImmediate();
      else if (step === "flush") flush();
      else read(sent[sent.length] = new Uint8Array(step).fill(sent.length));
    }
    await setImmediate();
    assertEquals(Buffer.concat(received).equals(Buffer.concat(sent)), true);
  }));
});

Deno.test("read buffer: full-size TLS records are passed on with the next short one", async () => {
  const { received, read } = socket();
  for (const length of [10, RECORD_BYTES, RECORD_BYTES, 1]) read(new Uint8Array(length));
  assertEquals(received.map(({ length }) => length), [10, 2 * RECORD_BYTES + 1]);
  await setImmediate();
});
