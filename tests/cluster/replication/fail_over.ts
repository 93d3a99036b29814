// `deno task bench failover [kill|suspend|terminate] [--rounds N]
// [--transport tcp]`: the longest pause of a publisher, a worker and a cache client when the broker
// that leads their shards fails. Clients, brokers and the control plane have their default timing.

import { connect } from "@felix/client";
import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DEFAULT_TIMING } from "./timing.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

/** Makes calls one after another, and measures the longest gaps between successful ones. */
class Caller {
  succeeded = 0;
  failed = 0;
  /** The longest time between two successful calls, for each round. */
  readonly pausesMs: number[] = [];
  longestMs = 0;
  isOver = false;
  readonly done: Promise<void>;

  constructor(readonly name: string, call: () => Promise<unknown>) {
    this.done = this.#run(call);
  }

  async #run(call: () => Promise<unknown>): Promise<void> {
    for (let lastMs = performance.now(); !this.isOver;) {
      try {
        await call();
        this.succeeded++;
        this.longestMs = Math.max(this.longestMs, performance.now() - lastMs);
        lastMs = performance.now();
      } catch {
        this.failed++;
      }
    }
  }
}

const FAULTS = ["kill", "suspend", "terminate"] as const;

async function measure(
  how: typeof FAULTS[number],
  rounds: number,
  transport: "quic" | "tcp",
): Promise<void> {
  const brokers = { ...DEFAULT_TIMING.brokers, FELIX_INTERNAL_TRANSPORT: transport };
  await using cluster = await ReplicatedCluster.start({ settings: { ...DEFAULT_TIMING, brokers } });
  await cluster.createStream("events");
  await cluster.createCache("values");
  await cluster.ask("POST", "/v1/placement/pause");
  const { caFile, ...access } = cluster.access;
  const token = await cluster.clientToken();
  await using client = await connect({
    ...access,
    token,
    serverName: "localhost",
    tls: { caFile },
    transport,
  });
  const stream = client.stream("events");
  const group = stream.group("workers");
  const callers = [
    new Caller("stream", () => stream.publish("x")),
    new Caller("queue", async () => await group.ackAll(await group.poll({ waitMs: 100 }))),
    new Caller("cache", () => client.cache("values").put("key", "x")),
    // These reads keep renewing the leader's read lease, which the cache's next leader must wait
    // out.
    new Caller("cache read", () => client.cache("values").get("key")),
  ];
  for (let round = 0; round < rounds; round++) {
    const leader = await cluster.leaderOf("events");
    if (await cluster.leaderOf("values") !== leader) await cluster.move("values", leader.id);
    await cluster.settled();
    await sleep(1000);
    for (const caller of callers) caller.longestMs = 0;
    await leader[how]();
    for (const caller of callers) {
      const wanted = caller.succeeded + 20;
      await poll(() => caller.succeeded >= wanted, { deadlineMs: 60_000, what: caller.name });
      caller.pausesMs.push(Math.round(caller.longestMs));
    }
    if (how === "suspend") leader.resume();
    else leader.start();
    await cluster.settled();
  }
  for (const caller of callers) {
    caller.isOver = true;
    await caller.done;
    const sorted = caller.pausesMs.toSorted((a, b) => a - b);
    print(
      `${how}, ${caller.name}: longest pause p50 ${sorted[rounds >> 1]} ms, ` +
        `worst ${sorted.at(-1)} ms; ${caller.failed} calls failed`,
    );
  }
}

if (import.meta.main) {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { rounds: { type: "string", default: "10" }, transport: { type: "string" } },
  });
  for (const how of FAULTS) {
    if (positionals.length > 0 && !positionals.includes(how)) continue;
    await measure(how, Number(values.rounds), values.transport === "quic" ? "quic" : "tcp");
  }
}
