// Splitting input into requests.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { Frames } from "./frames.ts";

Deno.test("request frames are reassembled however the input is split into chunks", () => {
  const bodies = fc.array(fc.uint8Array({ minLength: 1, maxLength: 200 }));
  fc.assert(fc.property(bodies, fc.integer({ min: 1, max: 300 }), (bodies, step) => {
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
