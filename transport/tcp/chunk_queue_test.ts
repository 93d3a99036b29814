// Chunks are passed on in order, with time for readers between the large ones.

import { assertEquals } from "@std/assert";
import { ChunkQueue } from "./chunk_queue.ts";

const chunk = (mark: number, bytes = 65_536) => new Uint8Array(bytes).fill(mark);
const nextTurn = () => new Promise((resolve) => setTimeout(resolve));

Deno.test("chunks are delivered in order, and the reader runs between large ones", async () => {
  const seen: (number | string)[] = [];
  const queue = new ChunkQueue((bytes) => {
    seen.push(bytes[0]!);
    queueMicrotask(() => seen.push("read"));
  });
  const chunks = [chunk(1), chunk(2, 10), chunk(3)];
  for (const each of chunks) queue.push(each);
  await nextTurn();
  assertEquals(seen, [1, "read", 2, "read", 3, "read"]);
  assertEquals(chunks.map(({ length }) => length), [0, 10, 0]);
});

Deno.test("small chunks are delivered at once, and flush delivers the queued ones", async () => {
  const seen: number[] = [];
  const queue = new ChunkQueue((bytes) => void seen.push(bytes[0]!));
  const shared = chunk(3);
  for (const each of [chunk(1, 10), chunk(2, 10), shared.subarray(1), chunk(4)]) queue.push(each);
  assertEquals(seen, [1, 2, 3]);
  queue.flush();
  assertEquals(seen, [1, 2, 3, 4]);
  await nextTurn();
  assertEquals([seen.length, shared.length], [4, 65_536]);
});
