// Of several dial attempts, the first to connect wins and the others are cancelled.

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { Connection } from "@felix/transport";
import { hedgedDial, staggerAfter } from "./hedged_dial.ts";

/** A named fake connection that records being closed. */
function connection(closed: string[], name: string): Connection {
  return { close: () => closed.push(name) } as unknown as Connection;
}

Deno.test("while a dial hangs, more start in parallel, and the first success wins", async () => {
  const signals: AbortSignal[] = [];
  const closed: string[] = [];
  const late: (() => void)[] = [];
  const winner = connection(closed, "winner");
  const dialled = await hedgedDial(
    (signal) => {
      signals.push(signal);
      if (signals.length === 3) return Promise.resolve(winner);
      return new Promise((resolve) => late.push(() => resolve(connection(closed, "late"))));
    },
    new AbortController().signal,
    1,
  );
  assertEquals(dialled, winner);
  assert(signals[0]!.aborted);
  for (const answer of late) answer();
  await Promise.resolve();
  assertEquals(closed, ["late", "late"]);
});

Deno.test("a dial that the peer rejects fails at once, without a second attempt", async () => {
  let attempts = 0;
  const refused = new Error("refused");
  const dial = (): Promise<Connection> => {
    attempts++;
    return Promise.reject(refused);
  };
  assertEquals(await assertRejects(() => hedgedDial(dial, AbortSignal.any([]))), refused);
  assertEquals(attempts, 1);
});

Deno.test("aborting a dial cancels all its parallel attempts", async () => {
  const abort = new AbortController();
  const dial = (signal: AbortSignal): Promise<Connection> =>
    new Promise((_, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
      if (++attempts === 3) abort.abort(new Error("enough"));
    });
  let attempts = 0;
  await assertRejects(() => hedgedDial(dial, abort.signal, 1), Error, "enough");
  assertEquals(attempts, 3);
});

Deno.test("the delay between dials grows in a long outage, up to two seconds", () => {
  assertEquals([0, 5000, 10_000, 3_600_000].map(staggerAfter), [500, 500, 1000, 2000]);
});
