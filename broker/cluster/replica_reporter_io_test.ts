// What a broker reports about its replicas, and when.

import { silentLog } from "@felix/service";
import { assert, assertEquals } from "@std/assert";
import type { ShardReport } from "../replication/mod.ts";
import { ControlPlane } from "./control_plane/control_plane_client.ts";
import { ReplicaReporter } from "./replica_reporter.ts";

const report = (shard: number, changes: Partial<ShardReport> = {}): ShardReport => ({
  shard: { tenant: "t1", namespace: "ns", name: "orders", shard },
  generation: 3,
  caughtUp: ["b"],
  offsets: { a: 7, b: 7 },
  leaderOffset: 7,
  isDrained: false,
  halted: [],
  ...changes,
});

const ofStream = (report: ShardReport) => ({ kind: "stream" as const, report });

interface Heard {
  readonly path: string;
  readonly shards: readonly { readonly shard: number; readonly [member: string]: unknown }[];
}

/** A server that responds with `status`, and a reporter for `broker/1` with a manual clock. */
function play() {
  const heard: Heard[] = [];
  const state = {
    reports: [] as ShardReport[],
    changed: [] as ShardReport[],
    status: 200,
    expiryTimeoutMs: 15_000,
    nowMs: 0,
    onLook: () => {},
  };
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    heard.push({ path: new URL(request.url).pathname, ...await request.json() });
    return Response.json({ shards: [] }, { status: state.status });
  });
  const urls = [`http://127.0.0.1:${server.addr.port}`];
  const reporter = new ReplicaReporter({
    node: "broker/1",
    controlPlane: new ControlPlane({ urls, token: () => "t", fetch }),
    reported: {
      reports() {
        state.onLook();
        return state.reports.map(ofStream);
      },
      takeReports: () => state.changed.splice(0).map(ofStream),
    },
    tickMs: 2000,
    expiryTimeoutMs: () => state.expiryTimeoutMs,
    log: silentLog,
    nowMs: () => state.nowMs,
    sleep: (ms, signal) => {
      if (!signal.aborted) state.nowMs += ms;
      return Promise.resolve();
    },
  });
  const { signal } = new AbortController();
  return {
    state,
    reporter,
    heard,
    /** The shards that were reported since the last call, by request. */
    shards: () => heard.splice(0).map(({ shards }) => shards.map(({ shard }) => shard)),
    reportAll: () => reporter.reportAll(signal),
    reportUrgent: () => reporter.reportUrgent(signal),
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

Deno.test("replica reporter: a report has the form that the control plane reads", async () => {
  await using reporter = play();
  const halted = [{ node: "c", reason: "diverged" }] as const;
  reporter.state.reports = [report(0, { halted, leaderOffset: null })];
  await reporter.reportAll();
  assertEquals(reporter.heard, [{
    path: "/v1/nodes/broker%2F1/replica-status",
    shards: [{
      tenant_id: "t1",
      namespace: "ns",
      stream: "orders",
      shard: 0,
      kind: "stream",
      generation: 3,
      caught_up: ["b"],
      replica_offsets: [
        { node_id: "a", durable_offset: 7 },
        { node_id: "b", durable_offset: 7 },
      ],
      drained: false,
      halted: [{ node_id: "c", reason: "diverged" }],
    }],
  }]);
});

Deno.test("replica reporter: an unchanged report is repeated after ten seconds", async () => {
  await using reporter = play();
  reporter.state.reports = [report(0), report(1)];
  await reporter.reportAll();
  assertEquals(reporter.shards(), [[0, 1]]);
  reporter.state.reports = [report(0), report(1, { leaderOffset: 8 })];
  await reporter.reportAll();
  assertEquals(reporter.shards(), [[1]]);
  reporter.state.nowMs = 10_000;
  await reporter.reportAll();
  assertEquals(reporter.shards(), [[0, 1]]);
});

Deno.test("replica reporter: reports repeat before they go stale, for any timeout", async () => {
  for (const expiryTimeoutMs of [600, 4000, 15_000]) {
    await using reporter = play();
    const { state, heard } = reporter;
    Object.assign(state, { expiryTimeoutMs, reports: [report(0)] });
    const stop = new AbortController();
    let [count, sentMs] = [0, 0];
    let lookedMs = 0;
    state.onLook = () => {
      if (heard.length > count) [count, sentMs] = [heard.length, lookedMs];
      lookedMs = state.nowMs;
      assert(lookedMs - sentMs <= 2 * expiryTimeoutMs, `stale at ${lookedMs}`);
      if (count === 3) stop.abort();
    };
    await reporter.reporter.run(stop.signal);
  }
});

Deno.test("replica reporter: only generation or drain changes are sent at once", async () => {
  await using reporter = play();
  const { state } = reporter;
  for (const changes of [{}, { leaderOffset: 9 }, { isDrained: true }, { generation: 4 }]) {
    state.changed = [report(0, changes)];
    await reporter.reportUrgent();
  }
  assertEquals(reporter.shards(), [[0], [0], [0]]);
});

Deno.test("replica reporter: catching up is sent at once only while a replica joins", async () => {
  for (const [awaited, requests] of [[{}, 1], [{ isAwaited: true }, 2]] as const) {
    await using reporter = play();
    for (const caughtUp of [["b"], ["b", "c"], ["b", "c"]]) {
      reporter.state.changed = [report(0, { caughtUp, ...awaited })];
      await reporter.reportUrgent();
    }
    assertEquals(reporter.shards().length, requests);
  }
});

Deno.test("replica reporter: a report of over 256 shards is split across requests", async () => {
  await using reporter = play();
  reporter.state.reports = Array.from({ length: 300 }, (_, shard) => report(shard));
  await reporter.reportAll();
  assertEquals(reporter.shards().map(({ length }) => length), [256, 44]);
});

Deno.test("replica reporter: a failed report is sent again, a refused one is not", async () => {
  await using reporter = play();
  reporter.state.reports = [report(0)];
  for (const status of [500, 409, 200]) {
    reporter.state.status = status;
    await reporter.reportAll();
  }
  assertEquals(reporter.shards(), [[0], [0]]);
});

Deno.test("replica reporter: reports go out periodically, and at once on request", async () => {
  await using told = play();
  const { state, reporter } = told;
  const stopping = new AbortController();
  const times: number[] = [];
  state.onLook = () => {
    if (times.push(state.nowMs) === 2) stopping.abort();
  };
  state.reports = [report(0)];
  state.changed = [report(1)];
  reporter.wake();
  await reporter.run(stopping.signal);
  assertEquals(times, [2000, 4000]);
  assertEquals(told.shards(), [[1], [0]]);
});
