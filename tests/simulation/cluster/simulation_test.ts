// The cluster simulation replays exactly, some of its seeds pass, and its verdict excuses only the
// losses that a configuration allows.

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { History } from "../../history/entry.ts";
import { type FaultName, FAULTS } from "./faults.ts";
import { type Profile, profileOf } from "./profile.ts";
import type { ScenarioTask } from "./scenario.ts";
import type { Outcome, Task } from "./simulation.ts";
import { Simulator } from "./simulator.ts";
import { checkHistory, lossPeriods } from "./verdict.ts";

function task(seed: number): Task {
  const faults = Object.keys(FAULTS) as FaultName[];
  return { seed, seconds: 10, faults, profile: {}, output: "none" };
}

Deno.test("a cluster meets its guarantees under faults, and a seed replays exactly", async () => {
  using simulator = new Simulator();
  const outcomes: Outcome[] = [];
  for (const seed of [8, 9, 11]) {
    const outcome = await simulator.run(task(seed));
    assertEquals(outcome.violations, [], `deno task sim cluster --seed ${seed} --seconds 10`);
    assert(outcome.operations > 100);
    outcomes.push(outcome);
  }
  const [first, other] = outcomes as [Outcome, Outcome];
  assert(first.timeline.length > 0 && first.digest !== other.digest);
  // A seed gives the same outcome in a fresh worker and in one that has run other seeds.
  assertEquals(await simulator.run(task(8)), first);
});

Deno.test("an endless loop fails the seed, and its stack trace is reported", async () => {
  using simulator = new Simulator();
  const module = import.meta.resolve("./spin_fixture.ts");
  const { violations } = await simulator.run({ module, name: "spin", seed: 1, output: "none" });
  assertMatch(violations.join(), /spins without yielding:\n.*spin .*spin_fixture\.ts/);
});

function replayFixture(name: string): ScenarioTask {
  return { module: import.meta.resolve("./replay_fixture.ts"), name, seed: 1, output: "none" };
}

Deno.test("a stack trace does not depend on how the real event loop resumed its code", async () => {
  using simulator = new Simulator();
  const { result } = await simulator.run(replayFixture("stacks"));
  const [afterTimer, ...others] = result as [string, string, string];
  assertMatch(afterTimer, /^Error\n +at stackAfter \(tests\/simulation\//);
  assertEquals(others, [afterTimer, afterTimer]);
});

Deno.test("real immediates do not race with the real time that cryptography takes", async () => {
  using simulator = new Simulator();
  const { result: turnsLeft } = await simulator.run(replayFixture("immediates"));
  assertEquals(turnsLeft, 0);
});

Deno.test("a broker does not wait in real time for the code that it imports lazily", async () => {
  using simulator = new Simulator();
  const { result } = await simulator.run(replayFixture("imports"));
  assertEquals(result, "at once");
});

Deno.test("the checker allows a lost write only around a fault the settings do not cover", () => {
  const verdict = (fixed: Partial<Profile>, fault: FaultName, atMs: number): string => {
    const shard = { object: "history-0", shard: 0 };
    const call = { client: "writer", invokedMs: atMs, completedMs: atMs, outcome: "ok" } as const;
    const history: History = [
      { kind: "append", ...shard, ...call, value: "lost" },
      { kind: "log", ...shard, base: 0, end: 0 },
    ];
    const safest = { replicas: 3, consistency: "Quorum", fsync: "on_commit" } as const;
    const rounds = [{ faults: [fault], startMs: 5000, endMs: 6000 }];
    const losses = lossPeriods(profileOf(1, { ...safest, ...fixed }), rounds);
    return checkHistory(history, rounds, losses, false).join();
  };
  assertEquals(verdict({ consistency: "Leader" }, "crash", 4900), "");
  assertEquals(verdict({ fsync: "periodic" }, "blackout", 4900), "");
  assertEquals(verdict({ fsync: "periodic", replicas: 1 }, "failing-disk", 4900), "");
  assertMatch(verdict({ fsync: "periodic" }, "failing-disk", 4900), /^R1 /);
  assertMatch(verdict({ replicas: 1 }, "failing-disk", 4900), /^R1 /);
  assertMatch(verdict({}, "blackout", 4900), /^R1 /);
  assertMatch(verdict({ fsync: "none" }, "crash", 4900), /^R1 /);
  assertMatch(verdict({ consistency: "Leader" }, "move", 4900), /^R1 /);
  assertMatch(verdict({ consistency: "Leader" }, "crash", 1000), /^R1 /);
});
