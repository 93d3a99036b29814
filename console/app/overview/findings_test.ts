// Tests the overview's consumer group rates, and the list of problems that it shows.

import type { NodeInfo, ShardCopies } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { Activity } from "./activity.ts";
import { findingsOf } from "./findings.ts";
import type { BrokerState } from "./traffic.ts";

/** Builds an `Activity` with one sample per lag in `lags`, 2 s and 20 records apart. */
function activityWith(lags: readonly number[]): Activity {
  const activity = new Activity();
  for (const [at, lag] of lags.entries()) {
    const records = 100 + at * 20;
    const group = { stream: "orders", group: "billing", inFlight: 0, deadLetters: 0 };
    activity.record("orders", {
      atMs: at * 2000,
      groups: [{ ...group, lag, finished: records - lag }],
    });
  }
  return activity;
}

Deno.test("a group's consumption rate needs two samples, and is never negative", () => {
  const rates = (lags: number[]) => Object.values(activityWith(lags).totals());
  assertEquals(rates([5]), [null, 5]);
  assertEquals(rates([5, 15]), [5, 15]);
  assertEquals(rates([5, 120]), [0, 120]);
});

Deno.test("a group's lag counts as growing only if it rose three times in a row", () => {
  const isGrowing = (lags: number[]) => activityWith(lags).groups()[0]!.isLagGrowing;
  assertEquals([[1, 2, 3], [1, 2, 2, 3], [9, 1, 2, 3, 4]].map(isGrowing), [false, false, true]);
});

Deno.test("problems are sorted by urgency, and a leaderless shard is listed only once", () => {
  const shard = (name: string, leader: string | null) =>
    ({ namespace: "shop", name, leader, underReplicated: true }) as ShardCopies;
  const findings = findingsOf({
    namespace: "shop",
    nodes: [{ node: { nodeId: "broker-2", status: { lifecycle: "down" } } } as NodeInfo],
    shards: [shard("orders", "broker-1"), shard("orders", "broker-3"), shard("audit", null)],
    groups: activityWith([1, 2, 3, 4]).groups().map((group) => ({ ...group, blocked: 1 })),
    failures: new Map(),
    states: [],
    nowMs: 0,
  });
  assertEquals(findings.map(({ kind, text }) => `${kind}: ${text}`), [
    "Broker down: broker-2",
    "No leader: 1 shard of shop/audit",
    "Under-replicated: 2 shards of shop/orders",
    "Blocked group: 1 blocking record in orders / billing",
    "Growing lag: 4 unfinished records in orders / billing",
  ]);
});

Deno.test("problems from the control plane are shown, without duplicate disk warnings", () => {
  const advice = "enlarge the volume";
  const findings = findingsOf({
    namespace: "shop",
    reported: [
      { code: "disk_full", severity: "critical", problem: "the disk of a is full", advice },
      { code: "few_machines", severity: "notice", problem: "node-1 is alone", advice },
    ],
    nodes: [],
    shards: [],
    groups: [],
    failures: new Map(),
    states: [{ nodeId: "a", isFull: true, damagedLogs: 1, certificate: null } as BrokerState],
    nowMs: 0,
  });
  assertEquals(findings.map(({ tone, kind, text }) => `${tone} ${kind}: ${text}`), [
    "bad Disk full: The disk of a is full",
    "bad Corruption: 1 damaged log on a",
    "plain Few machines: node-1 is alone",
  ]);
});

Deno.test("a stopped broker is listed first, and advice that loses data last", () => {
  const text = { problem: "a problem", advice: "some advice" };
  const findings = findingsOf({
    namespace: "shop",
    reported: [
      {
        ...text,
        code: "replicas_lost",
        severity: "critical",
        advice: "run felix shard abandon a/0",
      },
      { ...text, code: "few_machines", severity: "notice" },
      { ...text, code: "disk_low", severity: "warning" },
      { ...text, code: "broker_down", severity: "warning" },
    ],
    nodes: [],
    shards: [],
    groups: [],
    failures: new Map(),
    states: [],
    nowMs: 0,
  });
  assertEquals(findings.map(({ kind }) => kind), [
    "Broker down",
    "Disk low",
    "Replicas lost",
    "Few machines",
  ]);
});

Deno.test("final runs are not counted as finished records, and their findings name them", () => {
  const activity = new Activity();
  for (const at of [1, 2, 3, 4]) {
    const names = { stream: "orders", group: "workers.end", follows: "workers" };
    const group = { ...names, inFlight: 0, deadLetters: 2, lag: at, finished: 100 * at };
    activity.record("orders", { atMs: at * 2000, groups: [group] });
  }
  assertEquals(activity.totals(), { finishedPerSecond: 0, backlog: 4 });
  const cluster = { namespace: "shop", nodes: [], shards: [], states: [], nowMs: 0 };
  const findings = findingsOf({ ...cluster, groups: activity.groups(), failures: new Map() });
  assertEquals(findings.map(({ text, remedy }) => [text, remedy.includes("onEnd")]), [
    ["2 dead final runs in orders / workers.end", true],
    ["4 unfinished final runs in orders / workers.end", true],
  ]);
});
