// A source counts as small from its first result until its first large one.

import { assertEquals } from "@std/assert";
import { json, type Reply } from "./reply.ts";
import { readReply } from "./route.ts";
import { SmallSources } from "./small_sources.ts";

Deno.test("a source is small only if all results that it has returned were", () => {
  const sources = new SmallSources();
  const seen = [sources.expectedBytes("a")];
  for (const bytes of [10, 20, 100_000, 10]) {
    sources.note("a", bytes);
    seen.push(sources.expectedBytes("a"));
  }
  assertEquals(seen, [null, 0, 0, null, null]);
});

Deno.test("a reply from another broker takes no turn once such replies were small", async () => {
  const expected: (number | null)[] = [];
  const exchange = {
    async read(bytes: number | null, read: () => Promise<Reply>, sizeOf: (reply: Reply) => number) {
      expected.push(bytes);
      sizeOf(await read());
    },
  };
  const smallSources = new SmallSources();
  for (const [localBytes, limit] of [[null, 5], [null, 5], [null, 1000], [0, 5], [9, 5]]) {
    const call = { exchange, smallSources, params: { stream: "feed" }, query: { limit } };
    await readReply(call as never, "read", localBytes ?? null, () => Promise.resolve(json(200, 1)));
  }
  assertEquals(expected, [null, 0, null, null, 9]);
});
