// The next step after each response to a forwarded request, and the client's error.

import { assertEquals } from "@std/assert";
import type { ForwardAnswer, ForwardRefusal } from "./types.ts";
import { MAX_ATTEMPTS, stepAfter } from "./forward_rules.ts";
import type { ForwardStep } from "./forward_rules.ts";
import { retryOf } from "../refusal.ts";

const B = { node: "b", generation: 2 };
const C = { node: "c", generation: 2 };
const LEFT_MS = 1000;

const refused = (code: ForwardRefusal, detail = ""): ForwardAnswer => ({
  kind: "refused",
  code,
  detail,
});
const toC: ForwardAnswer = { kind: "not_leader", leader: C };

function describe(step: ForwardStep): string {
  switch (step.kind) {
    case "done":
      return "done";
    case "follow":
      return `ask ${step.leader.node}`;
    case "retry":
      return `in ${step.delayMs} ms`;
    case "refuse": {
      const { outcome, refusal } = step;
      if (refusal === null) return `${outcome}: redirect`;
      const { code, reason } = refusal;
      return `${outcome}: ${code}${reason === undefined ? "" : `/${reason}`} ${retryOf(refusal)}`;
    }
  }
}

const after = (answer: ForwardAnswer, attempts = 1, isRead = false, leftMs = LEFT_MS): string =>
  describe(stepAfter(answer, Array(attempts).fill(B), isRead, leftMs));

Deno.test("forward: a request that had no effect gets three attempts, with backoff", () => {
  const passing = [refused("stale_route"), refused("unavailable"), refused("overload")];
  for (const answer of [...passing, { kind: "unsent" } as const]) {
    assertEquals([after(answer, 1), after(answer, 2)], ["in 5 ms", "in 10 ms"]);
    assertEquals(after(answer, MAX_ATTEMPTS).split(":")[0], "exhausted");
    assertEquals(after(answer, 1, false, 5).split(":")[0], "exhausted", "no time is left");
  }
});

Deno.test("forward: exhausted retries give the client a retryable error with the reason", () => {
  const rows: [ForwardAnswer, string][] = [
    [{ kind: "unsent" }, "exhausted: shard_unavailable/owner_unavailable retry"],
    [refused("unavailable"), "exhausted: shard_unavailable/not_ready retry"],
    [refused("stale_route"), "exhausted: shard_unavailable/stale retry"],
    [refused("overload"), "exhausted: overloaded/publish_queue_full retry_after"],
    [toC, "exhausted: shard_unavailable/stale retry"],
  ];
  for (const [answer, heard] of rows) assertEquals(after(answer, MAX_ATTEMPTS), heard);
});

Deno.test("forward: a non-retryable refusal is passed to the client at once", () => {
  const rows: [ForwardAnswer, string][] = [
    [refused("unauthorized"), "refused: forbidden fatal"],
    [refused("malformed"), "refused: invalid_request fatal"],
    [refused("malformed", "limit_exceeded: x"), "refused: limit_exceeded fatal"],
    [refused("storage_failed"), "indeterminate: storage outcome_unknown"],
    [
      refused("storage_failed", "quorum_timeout: x"),
      "indeterminate: quorum_timeout outcome_unknown",
    ],
    [
      refused("storage_failed", "leadership_lost: x"),
      "indeterminate: leadership_lost outcome_unknown",
    ],
    [refused("unsupported"), "refused: redirect"],
    [{ kind: "published", first: 3 }, "done"],
  ];
  for (const [answer, heard] of rows) assertEquals(after(answer), heard);
});

Deno.test("forward: an unanswered read is retried, but an unanswered write is not", () => {
  assertEquals(after({ kind: "lost" }), "indeterminate: unacknowledged outcome_unknown");
  assertEquals(after({ kind: "lost" }, 1, true), "in 5 ms");
  const unread = "exhausted: shard_unavailable/owner_unavailable retry";
  assertEquals(after({ kind: "lost" }, MAX_ATTEMPTS, true), unread);
});

Deno.test("forward: a redirect is followed at once, but never in a circle", () => {
  assertEquals(describe(stepAfter(toC, [B], false, LEFT_MS)), "ask c");
  const toB: ForwardAnswer = { kind: "not_leader", leader: B };
  const lost = "refused: shard_unavailable/stale retry";
  assertEquals(describe(stepAfter(toB, [B, C], false, LEFT_MS)), lost);
  const later: ForwardAnswer = { kind: "not_leader", leader: { ...B, generation: 3 } };
  assertEquals(describe(stepAfter(later, [B, C], false, LEFT_MS)), "ask b", "it leads again");
  assertEquals(describe(stepAfter(later, [C, B, C], false, LEFT_MS)).split(":")[0], "exhausted");
});

Deno.test("a client whose forwarded token has expired is redirected to the leader", () => {
  const answer = { kind: "refused", code: "unauthorized", detail: "expired" } as const;
  const step = stepAfter(answer, [{ node: "b", generation: 1 }], false, 1000);
  assertEquals(step, { kind: "refuse", outcome: "refused", refusal: null });
});
