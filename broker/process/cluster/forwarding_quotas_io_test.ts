// Quotas on forwarded writes (spec/semantics.md §10): clients connect to `a`, and `b` leads the
// shards.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { publish, readAck } from "../../../tests/conformance/frames.ts";
import type { RawStream } from "../../../tests/conformance/raw_client.ts";
import { clientOf, ledByB } from "./testing/forwarding_fixture.ts";

const KEY = { tenant_id: "t1", namespace: "ns", cache: "kv", key: "k" };
const PUT = { type: "cache_put", ...KEY, value: "eA==", ttl_ms: null, request_id: 1 };

async function send(stream: RawStream, payloads: string[]) {
  await stream.send(publish({ namespace: "ns", stream: "orders", requestId: 1, payloads }));
  return readAck(await stream.frame());
}

Deno.test("forwarding: only the client's broker counts a write against its rate", async () => {
  const env = { FELIX_PRINCIPAL_PUBLISH_BYTES_PER_SEC: "1" };
  await using all = await ledByB({ env });
  const { a, b } = all;
  await using atEntry = await clientOf(a);
  await using atLeader = await clientOf(b);
  const [forwarded, direct] = [await atEntry.stream(), await atLeader.stream()];
  assertEquals((await send(forwarded, ["x".repeat(1000)])).ok, true);
  assertEquals((await send(forwarded, ["x"])).reason, "tenant_quota");
  assertEquals((await forwarded.ask(PUT))["code"], "overloaded");
  assertEquals((await send(direct, ["x"])).offset, 1);
});

Deno.test("forwarding: the leader enforces the storage quota", async () => {
  const env = { FELIX_TENANT_MAX_STORED_BYTES: "1000" };
  await using all = await ledByB({ env });
  await using client = await clientOf(all.a);
  const stream = await client.stream();
  assertEquals((await send(stream, ["x".repeat(2000)])).ok, true);
  const { reason, retryAfterMs, message } = await send(stream, ["x"]);
  assertEquals([reason, retryAfterMs], ["tenant_quota", 1000]);
  assertStringIncludes(message, "FELIX_TENANT_MAX_STORED_BYTES");
  assertEquals((await stream.ask(PUT))["message"], message);
});
