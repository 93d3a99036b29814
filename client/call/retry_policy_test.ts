// Tests the retry table of spec/client.md §12.5 and the backoff rule. Time and randomness are
// arguments, so every case is deterministic.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import { ConnectionError, OutcomeUnknownError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { backoffDelayMs, decideRetry, NOT_FOUND_RETRY_MS, resolvePolicy } from "./retry_policy.ts";
import type { FailedAttempt, RetryDecision } from "./retry_policy.ts";

const policy = resolvePolicy();

function coded(code: string, retry: string, retryAfterMs?: number): FelixError {
  return errorFromRefusal({ message: code, code, retry, retryAfterMs }, { operation: "test" });
}

function decide(error: FelixError, more: Partial<FailedAttempt> = {}): RetryDecision {
  const failed: FailedAttempt = {
    error,
    idempotent: true,
    retrySafe: true,
    viaOwner: false,
    attempts: 1,
    elapsedMs: 0,
    notFoundMs: 0,
    ...more,
  };
  return decideRetry(failed, policy, 0.5);
}

const write = { idempotent: false };

Deno.test("the backoff is uniform between zero and a ceiling that doubles", async () => {
  await fc.assert(
    fc.property(fc.nat(40), fc.double({ min: 0, max: 0.999, noNaN: true }), (n, random) => {
      const delay = backoffDelayMs(policy, n, random);
      const ceiling = Math.min(2000, 200 * 2 ** n);
      assertEquals(delay, random * ceiling);
    }),
  );
  assertEquals(backoffDelayMs(policy, 0, 0), 0);
  assert(backoffDelayMs(policy, 0, 0.999) < 200);
});

Deno.test("an error of retry class fatal is never retried", () => {
  for (const code of ["unauthenticated", "forbidden", "invalid_request", "limit_exceeded"]) {
    assertEquals(decide(coded(code, "fatal")).kind, "reject");
    assertEquals(decide(coded(code, "fatal"), { viaOwner: true }).kind, "reject");
  }
});

Deno.test("a retryable error from a cached shard leader reroutes to the bootstrap broker", () => {
  for (const [code, retry] of [["shard_unavailable", "retry"], ["not_leader", "redirect"]]) {
    const error = coded(code!, retry!);
    assertEquals(decide(error, { viaOwner: true }), { kind: "reroute" });
    assertEquals(decide(error, { viaOwner: true, ...write, retrySafe: false }), {
      kind: "reroute",
    });
    assertEquals(decide(error).kind, "again");
    assertEquals(decide(error, write).kind, "again");
    assertEquals(decide(error, { ...write, retrySafe: false }).kind, "reject");
  }
  assertEquals(decide(coded("stale_claim", "retry"), { viaOwner: true }).kind, "again");
});

Deno.test("a retry after a `retry_after` error waits at least the time that it names", () => {
  const decision = decide(coded("overloaded", "retry_after", 500));
  assertEquals(decision, { kind: "again", delayMs: 500, elsewhere: false });
  const short = decide(coded("overloaded", "retry_after", 1));
  assertEquals(short, { kind: "again", delayMs: 100, elsewhere: false });
});

Deno.test("not_found is retried for five seconds", () => {
  const error = coded("not_found", "retry_after");
  assertEquals(decide(error, { notFoundMs: NOT_FOUND_RETRY_MS - 1 }).kind, "again");
  assertEquals(decide(error, { notFoundMs: NOT_FOUND_RETRY_MS }).kind, "reject");
});

Deno.test("an unknown outcome is retried only for idempotent calls", () => {
  const error = coded("quorum_timeout", "outcome_unknown");
  assertEquals(decide(error, write).kind, "reject");
  assertEquals(decide(error), { kind: "again", delayMs: 100, elsewhere: false });
  const lost = new OutcomeUnknownError({ message: "lost", operation: "test" });
  assertEquals(decide(lost, write).kind, "reject");
  assertEquals(decide(lost), { kind: "again", delayMs: 100, elsewhere: true });
});

Deno.test("calls that hit a lost connection or a draining broker are retried on another", () => {
  const lost = new ConnectionError("dial", { message: "lost", operation: "test" });
  assertEquals(decide(lost), { kind: "again", delayMs: 100, elsewhere: true });
  assertEquals(decide(coded("draining", "retry")), {
    kind: "again",
    delayMs: 100,
    elsewhere: true,
  });
});

Deno.test("an error without a code is final for a write, but not for a read", () => {
  const error = errorFromRefusal({ message: "no" }, { operation: "test" });
  assertEquals(decide(error).kind, "again");
  assertEquals(decide(error, write).kind, "reject");
});

Deno.test("the attempt limit and the deadline bound all retries", () => {
  const error = coded("shard_unavailable", "retry");
  assertEquals(decide(error, { attempts: 4 }).kind, "again");
  assertEquals(decide(error, { attempts: 5, elapsedMs: 4999 }).kind, "again");
  assertEquals(decide(error, { attempts: 5, elapsedMs: 5000 }).kind, "reject");
  const failed: FailedAttempt = {
    error,
    idempotent: true,
    retrySafe: true,
    viaOwner: false,
    attempts: 1,
    elapsedMs: 950,
    notFoundMs: 0,
  };
  const bounded = { ...policy, deadlineMs: 1000 };
  assertEquals(decideRetry(failed, bounded, 0.9).kind, "reject");
  assertEquals(decideRetry(failed, bounded, 0.1).kind, "again");
});

Deno.test("an outage is waited out until just before the call's timeout", () => {
  const down = new ConnectionError("dial", { message: "down", operation: "test" });
  const late = { ...write, attempts: 50, elapsedMs: 60_000 };
  for (const error of [coded("shard_unavailable", "retry"), down]) {
    const decision = decide(error, { ...late, remainingMs: 1000 });
    assert(decision.kind === "again" && decision.delayMs <= 750);
    assertEquals(decide(error, { ...late, remainingMs: 500 }).kind, "reject");
  }
});

Deno.test("a call that waits for a broker tries as often as one that waits for a leader", () => {
  const down = new ConnectionError("dial", { message: "down", operation: "test" });
  for (const error of [coded("shard_unavailable", "retry"), down]) {
    const decision = decide(error, { attempts: 9, elapsedMs: 3000, remainingMs: 27_000 });
    assertEquals(decision.kind === "again" && decision.delayMs, 200);
  }
});
