// Which shard count a publish stream declares before each keyed batch (spec/wire.md §4.4).

import { ByteWriter, decodeMessage, HEADER_BYTES, type PublishWidthMessage } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { DeclaredShardCount } from "./publish_frame.ts";

Deno.test("a batch of one key is never sent under an earlier batch's `mixed`", () => {
  const route = { shardCount: 2 as number | null, mapping: "modulo" };
  const scope = { tenant: "t1", namespace: "default", stream: "mail", route };
  const declared = new DeclaredShardCount();
  const declare = (isMixed: boolean) => {
    const out = new ByteWriter();
    declared.declare(out, scope as never, isMixed);
    if (out.length === 0) return null;
    const message = decodeMessage(out.written().subarray(HEADER_BYTES)) as PublishWidthMessage;
    return [message.shards, message.mixed ?? false];
  };
  assertEquals([declare(true), declare(true), declare(false)], [[2, true], null, [2, false]]);
  declare(true);
  // A refusal makes the client forget the count.
  route.shardCount = null;
  assertEquals([declare(false), declare(false)], [[2, false], null]);
});
