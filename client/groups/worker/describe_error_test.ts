// Whatever a handler throws becomes a bounded text.

import { JOB_LIMITS } from "@felix/wire";
import { assert, assertEquals, assertMatch } from "@std/assert";
import fc from "fast-check";
import { describeError } from "./describe_error.ts";

Deno.test("a long error is truncated, but its chain of causes is still described", () => {
  const cause = new AggregateError([new Error("ECONNREFUSED")], "no address");
  const { reason, detail } = describeError(new TypeError("x".repeat(9000), { cause }));
  assert(reason.startsWith("TypeError: xxx") && detail.length <= JOB_LIMITS.errorLength);
  assertMatch(detail, /Caused by: AggregateError: no address\n +at .*Caused by: Error: ECONN/s);
});

Deno.test("a thrown object is described by its contents", () => {
  assertEquals(describeError({ id: 7n }).reason, '{"id":"7"}');
  const circular: Record<string, unknown> = { message: "declined" };
  circular["cause"] = circular;
  assertEquals(describeError(circular).detail, "declined");
});

Deno.test("describeError never throws", async () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const odd = fc.constantFrom<() => unknown>(() => proxy, () => Symbol(), () => "\ud800");
  const plain = fc.anything({ withNullPrototype: true, withBigInt: true }).map((it) => () => it);
  await fc.assert(fc.property(fc.oneof(odd, plain), (thrown) => {
    assert(describeError(thrown()).detail.isWellFormed());
  }));
});

Deno.test("a million blank lines in a message are described without a search in each", () => {
  // A quadratic search would take about half an hour.
  const { detail } = describeError(new Error(`page${"\n".repeat(1_000_000)}end`));
  assert(detail.startsWith("Error: page\n"));
});
