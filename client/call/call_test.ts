// The invariants of a call (client/README.md).

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { ConnectionError, OutcomeUnknownError } from "../errors/classes.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { Call, type CallWork } from "./call.ts";

const LOST = new ConnectionError("request", { message: "lost", operation: "test" });

function sentCall(work: Pick<CallWork, "effect" | "keepsClass">, settled = () => {}): Call {
  const about = { operation: "test", resource: "default/orders", ...work };
  const call = new Call<CallWork, unknown>(about, { timeoutMs: 1000 }, 1, 0, settled);
  call.attempts++;
  call.sent();
  return call;
}

test("C1: a call settles once, and leaves no timer", async () => {
  let settles = 0;
  const call = sentCall({ effect: "read" }, () => void settles++);
  call.later(500, () => {});
  call.succeed("answer");
  call.fail(LOST);
  call.later(500, () => {});
  assertEquals([await call.promise, settles], ["answer", 1]);
});

test("C2: an attempt is counted once, and a `once` call in doubt is not sent", () => {
  const [once, repeatable] = [sentCall({ effect: "once" }), sentCall({ effect: "repeatable" })];
  assertThrows(() => repeatable.sent(), RangeError, "C2");
  repeatable.notApplied();
  assertThrows(() => repeatable.notApplied(), RangeError, "C2");
  once.attemptFailed(LOST);
  once.attempts++;
  assertThrows(() => once.sent(), RangeError, "C2");
  for (const call of [once, repeatable]) call.succeed(null);
});

test("C3: the error of a write in doubt is a copy, since other calls share its cause", async () => {
  const call = sentCall({ effect: "repeatable", keepsClass: "always" });
  call.fail(LOST);
  const error = await assertRejects(() => call.promise, ConnectionError);
  assertEquals([error.code, error.phase, error.outcomeUnknown], ["connection", "request", true]);
  assertEquals([error, LOST].map((each) => each instanceof OutcomeUnknownError), [true, false]);
});
