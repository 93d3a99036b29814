// A backward read that is slow answers with what it has covered (spec/semantics.md §4.10).

import { assertEquals } from "@std/assert";
import type { StreamRecordsMessage } from "@felix/wire";
import { durableWorld } from "../../core/testing/durable_fixture.ts";
import type { LogCall } from "../request_types.ts";
import { answerRead } from "./read_requests.ts";

Deno.test("a backward read that has taken a second answers once it has advanced", async () => {
  const { shard, publish } = await durableWorld();
  await publish(...Array(100).fill("x"));
  const search = async (stepMs: number) => {
    let nowMs = 0;
    const scans = { run: (read: () => unknown) => read() };
    const context = { scans, nowMs: () => nowMs += stepMs };
    const page = await answerRead({
      type: "stream_read",
      tenant_id: "acme",
      namespace: "main",
      stream: "orders",
      shard: 0,
      from: 0n,
      max_records: 10,
      max_bytes: 0n,
      subjects: ["rare"],
      newest: true,
      request_id: 1n,
    }, { context, shard, client: {} } as unknown as LogCall) as StreamRecordsMessage;
    return [page.next_offset, page.is_end];
  };
  assertEquals(await search(1), [0n, true]);
  assertEquals(await search(1000), [90n, false]);
});
