// What a reader makes of the frames of any runs of a handler (spec/jobs.md §14).

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { FelixError } from "../../errors/felix_error.ts";
import { JSON_CODEC } from "../../values/codec.ts";
import { concatenated, cursorOf, FrameReader, markOf } from "./output_format.ts";
import { OutputWriter } from "./output_writer.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

function sent(writer: OutputWriter): Uint8Array {
  const parts = [];
  for (let append = writer.nextAppend(); append !== null; append = writer.nextAppend()) {
    parts.push(append.data);
    writer.confirm();
  }
  return concatenated(parts);
}

/** The chunks that count as `step:text`, from bytes that arrive in pieces of `size`. */
function chunksIn(output: Uint8Array, size = Infinity): string[] {
  const chunks: string[] = [];
  let frames = new FrameReader();
  while (frames.received.position < output.length) {
    const { position } = frames.received;
    frames.add(output.subarray(position, position + size));
    const frame = frames.take();
    if (frame === null) continue;
    if ("keep" in frame) chunks.length = frame.keep;
    else chunks.push(`${frame.step}:${new TextDecoder().decode(frame.data)}`);
    frames = new FrameReader(markOf(cursorOf(frames.taken))!);
  }
  return chunks;
}

function run(writer: OutputWriter, step: string, texts: readonly string[]): void {
  writer.chunks.start(step);
  for (const text of texts) writer.change(writer.chunks.write({ step, data: bytes(text) }));
  writer.change(writer.chunks.end(step));
}

Deno.test("each step keeps exactly the chunks of its last run, in their order", async () => {
  const texts = fc.array(fc.constantFrom("a", "b", "", "é"), { maxLength: 4 });
  const runs = fc.array(fc.tuple(fc.constantFrom("", "one", "zwö"), fc.option(texts)));
  await fc.assert(fc.property(runs, fc.integer({ min: 1, max: 40 }), (runs, size) => {
    const writer = new OutputWriter(JSON_CODEC);
    for (const [step, texts] of runs) {
      if (texts === null) writer.change(writer.chunks.drop(step));
      else run(writer, step, texts);
    }
    const chunks = chunksIn(sent(writer), size);
    for (const [step, texts] of new Map(runs)) {
      const own = chunks.filter((chunk) => chunk.startsWith(`${step}:`));
      assertEquals(own, (texts ?? []).map((text) => `${step}:${text}`));
    }
  }));
});

Deno.test("a run that repeats its chunks sends nothing, also with a codec that encrypts", () => {
  const decode = (data: Uint8Array) => data[0];
  const writer = new OutputWriter({ encode: String, decode });
  run(writer, "", ["a1", "b1"]);
  run(writer, "step", ["c1"]);
  const first = sent(writer);
  run(writer, "", ["a2", "b2"]);
  assertEquals([sent(writer).length, chunksIn(first)], [0, [":a1", ":b1", "step:c1"]]);
});

Deno.test("a discard and the chunks that it writes again are one append", () => {
  const writer = new OutputWriter(JSON_CODEC);
  run(writer, "first", ["a"]);
  run(writer, "second", Array(3).fill("x".repeat(200_000)));
  const before = sent(writer);
  writer.change(writer.chunks.drop("first"));
  assertEquals(chunksIn(concatenated([before, writer.nextAppend()!.data])).length, 3);
});

Deno.test("a change beyond the limit is refused, and changes nothing", () => {
  const writer = new OutputWriter(JSON_CODEC);
  run(writer, "", ["a"]);
  assertThrows(() => run(writer, "step", ["x".repeat(4 * 1024 * 1024)]), FelixError, "4 MiB");
  assertEquals([chunksIn(sent(writer)), writer.chunks.length], [[":a"], 1]);
});
