// Which shard count a publish stream declares before each keyed batch (spec/wire.md §4.4).

import { ByteWriter, decodeMessage, HEADER_BYTES, type PublishWidthMessage } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { DeclaredShardCount } from "./publish_frame.ts";

Deno.test("a batch of one key is never sent under an earlier batch's `all`", () => {
  const route = { shardCount: 2 as number | null, mapping: "modulo" };
  const scope = { tenant: "t1", namespace: "default", stream: "mail", route };
  const declared = new DeclaredShardCount();
  const declare = (check: "acked" | "all") => {
    const out = new ByteWriter();
    declared.declare(out, scope as never, check);
    if (out.length === 0) return null;
    const message = decodeMessage(out.written().subarray(HEADER_BYTES)) as PublishWidthMessage;
    return [message.shards, message.check];
  };
  assertEquals([declare("all"), declare("all"), declare("acked")], [[2, "all"], null, [
    2,
    "acked",
  ]]);
  declare("all");
  // A refusal makes the client forget the count.
  route.shardCount = null;
  assertEquals([declare("acked"), declare("acked")], [[2, "acked"], null]);
});
