// A campaign with too few calls or faults is reported as inconclusive.

import { assertEquals } from "@std/assert";
import type { Entry, Outcome } from "../../history/entry.ts";
import type { Strike } from "./nemesis.ts";
import { describeStrike, lackingIn, longestOutage } from "./report.ts";

const strike: Strike = {
  fault: "Kill",
  target: "b1",
  led: ["history-0"],
  beganMs: 1000,
  healedMs: 3500,
  recoveryMs: 1200,
  noEffect: null,
};

const call = (at: number, outcome: Outcome) =>
  ({ client: "a", invokedMs: at, completedMs: at + 1, outcome }) as const;

const append = (at: number, outcome: Outcome = "ok"): Entry => (
  { kind: "append", object: "history-0", value: `${at}`, offset: at, ...call(at, outcome) }
);

const enough: Entry[] = Array.from({ length: 50 }, (_, at): Entry[] => [
  append(at),
  { kind: "put", object: "c", key: "k", value: `${at}`, ...call(at, "ok") },
  { kind: "get", object: "c", key: "k", value: `${at}`, ...call(at, "ok") },
  { kind: "settle", object: "q", shard: 0, group: "g", how: "ack", offset: at, ...call(at, "ok") },
]).flat();

Deno.test("a fault-injection run needs enough acked calls and a fault that took effect", () => {
  assertEquals(lackingIn(enough, [strike]), []);
  assertEquals(lackingIn(enough, [{ ...strike, noEffect: "no" }]), ["no fault took effect"]);
  assertEquals(lackingIn(enough.slice(4), [strike]), ["49 of 50 acknowledged calls: append"]);
  assertEquals(lackingIn([], [strike]).length, 5);
  assertEquals(lackingIn(enough, [strike], ["Kill", "Isolate"]), ["no Isolate took effect"]);
});

Deno.test("the longest outage is the largest gap between acked appends to one stream", () => {
  const history = [append(0), append(100), append(2500, "unknown"), append(4100), append(4200)];
  assertEquals(longestOutage(history), { list: "history-0", ms: 4000 });
});

Deno.test("the timeline shows each fault's target and duration", () => {
  const line = "1.0 s Kill of b1, which leads history-0; healed after 2.5 s, recovered 1.2 s later";
  assertEquals(describeStrike(strike), line);
});
