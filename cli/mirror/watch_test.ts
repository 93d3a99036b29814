// What a running stream mirror reports to Prometheus and to a terminal (spec/mirror.md §6).

import { assertEquals, assertStringIncludes } from "@std/assert";
import { Call } from "../call.ts";
import { FlagValues } from "../flags.ts";
import type { CommandHost } from "../host.ts";
import { sourceCall } from "./run_mirrors.ts";
import { type MirrorState, NEW_SHARD, newState, type ShardState } from "./state.ts";
import { mirrorText, statusOf } from "./status.ts";
import { metricsPage, showProgress, type Watched } from "./watch.ts";

function stateOf(...shards: Partial<ShardState>[]): MirrorState {
  const counts = { sourceShards: 1, shards: shards.length, keyToken: 0 };
  const state = newState({ source: "a\x1b[2J", ...counts, subjects: [], without: [] }, "1");
  return { ...state, shards: shards.map((shard) => ({ ...NEW_SHARD, ...shard })) };
}

Deno.test("the metrics have lag and stopped shards, also before a relay has started", () => {
  const stopped = { reason: "gap", message: "" };
  const state = stateOf({ sourceEnd: 7, completeMs: 6500 }, {
    sourceEnd: 5,
    completeMs: 7000,
    stopped,
  });
  const relays = new Map<string, Watched>([
    ["orders", { state, copiedRecords: 3 }],
    ['a"\\\n', { state: null, copiedRecords: 0 }],
    ["promoted", { state: { ...state, isPromoted: true }, copiedRecords: 0 }],
  ]);
  assertEquals(metricsPage(relays, 1000, 9000).match(/^felix.*/gm), [
    'felix_mirror_started{stream="orders"} 1',
    'felix_mirror_started{stream="a\\"\\\\\\n"} 0',
    'felix_mirror_lag_seconds{stream="orders"} 2.5',
    'felix_mirror_lag_seconds{stream="a\\"\\\\\\n"} 8',
    'felix_mirror_lag_offsets{stream="orders"} 7',
    'felix_mirror_stopped_shards{stream="orders"} 1',
    'felix_mirror_shard_stopped{stream="orders",shard="1",reason="gap"} 1',
    'felix_mirror_missed_offsets_total{stream="orders",shard="0"} 0',
    'felix_mirror_missed_offsets_total{stream="orders",shard="1"} 0',
    'felix_mirror_copied_records_total{stream="orders"} 3',
    'felix_mirror_copied_records_total{stream="a\\"\\\\\\n"} 0',
  ]);
});

Deno.test("progress is shown while a mirror catches up, and not while it follows", async () => {
  const nowMs = 100_000;
  const steps: Watched[] = [
    { state: null, copiedRecords: 0 },
    { state: stateOf({ sourceEnd: 90, completeMs: 10_000 }), copiedRecords: 10 },
    { state: stateOf({ sourceEnd: 90, completeMs: 10_000 }), copiedRecords: 10 },
    { state: stateOf({ completeMs: nowMs - 3000 }), copiedRecords: 100 },
    { state: stateOf({ sourceEnd: 4, completeMs: nowMs - 3000 }), copiedRecords: 120 },
  ];
  const relay: Watched = { state: null, copiedRecords: 0 };
  const ended = new AbortController();
  const sleep = () => {
    if (steps.length === 0) ended.abort();
    Object.assign(relay, steps.shift());
    return Promise.resolve();
  };
  const lines: string[] = [];
  const clock = { nowMs: () => nowMs, sleep, random: () => 0 };
  await showProgress(relay, clock, ended.signal, (line) => lines.push(line));
  assertEquals(lines, ["10 records copied, 90 offsets to go, 1m 30s behind", "caught up"]);
});

Deno.test("`show` has the age of each group's position, and escapes names", () => {
  const groups = [{ name: "g\n", next: { 0: 4 } }];
  const saved = { readMs: 7000, groups, kafkaReadMs: 1000, kafkaGroups: groups, isPartial: false };
  const state = { ...stateOf({}), groups: saved };
  const text = mirrorText(state, statusOf("copy", state, 9000, 1));
  assertStringIncludes(text, "copy, a stream mirror of a\\x1b[2J: behind\n");
  assertStringIncludes(text, "\ng\\n    felix   2s  0:4\ng\\n    kafka   8s  0:4\n");
});

Deno.test("no address or credential of the target applies to the source", () => {
  const host = { environment: { FELIX_AUTH_TOKEN: "t", HOME: "/h" } } as unknown as CommandHost;
  const given = {
    source: "prod",
    context: "standby",
    token: "t",
    transport: "tcp",
    namespace: "n",
  };
  const { flags, host: own } = sourceCall(
    new Call(host, [], new FlagValues(Object.entries(given))),
  );
  const names = ["context", "token", "transport", "namespace"];
  assertEquals(names.map((name) => flags.text(name)), ["prod", undefined, "tcp", "n"]);
  assertEquals([own.environment["FELIX_AUTH_TOKEN"], own.environment["HOME"]], [undefined, "/h"]);
});
