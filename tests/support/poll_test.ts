// `poll` returns the awaited value, and reports its last observation on a timeout.

import { assertEquals, assertRejects } from "@std/assert";
import { poll, PollTimeout, within } from "./poll.ts";

Deno.test("poll returns the first result that is not null or false", async () => {
  const values = [undefined, null, false, 0];
  assertEquals(await poll(() => values.shift(), { everyMs: 1 }), 0);
});

Deno.test("the poll helper retries a check that throws; a timeout quotes the error", async () => {
  const ask = (): never => {
    throw new TypeError("closed");
  };
  let asked = 0;
  assertEquals(await poll(() => ++asked < 3 ? ask() : asked, { everyMs: 1 }), 3);
  await assertRejects(
    () => poll(ask, { deadlineMs: 5, everyMs: 1, what: "the port" }),
    PollTimeout,
    "the port did not hold within 5 ms; last: TypeError: closed",
  );
});

Deno.test("`within` passes on results and errors, and leaves no timer", async () => {
  assertEquals(await within(Promise.resolve(7), "it"), 7);
  await assertRejects(() => within(Promise.reject(new TypeError("no")), "it"), TypeError, "no");
  const never = new Promise<never>(() => {});
  await assertRejects(() => within(never, "the answer", 2), PollTimeout, "the answer took more");
});
