// The time and the cause that a timeout reports.

import { assert, assertEquals, assertInstanceOf } from "@std/assert";
import { ConnectionError, OutcomeUnknownError, TimeoutError } from "../errors/classes.ts";
import { unknownOutcome } from "./call.ts";
import { timedOut, withWait } from "./timed_out.ts";

const about = { operation: "queue.add" };
const cause = new ConnectionError("dial", { message: "refused", operation: "connect" });

Deno.test("the timeout of a call's last part gives the time of the whole call", () => {
  const part = timedOut(about, 313, cause);
  const whole = withWait(part, 30_000.5);
  assertInstanceOf(whole, TimeoutError);
  assertEquals(
    [whole.message, whole.timeoutMs, whole.cause],
    ["queue.add took longer than 30000 ms; last connection failure: refused", 30_000, cause],
  );
  assertEquals(part.timeoutMs, 313);

  const inDoubt = withWait(unknownOutcome(part, about, false), 30_000);
  assertInstanceOf(inDoubt, OutcomeUnknownError);
  assert(inDoubt.message.includes("longer than 30000 ms"));
});

Deno.test("other errors, and a timeout that is noticed a little late, stay as they are", () => {
  for (const error of [cause, "text", timedOut(about, 30_000, null)]) {
    assert(withWait(error, 30_250) === error);
  }
});
