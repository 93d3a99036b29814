// `deno run -A tests/cluster/replication/fail_over.ts [--rounds N]`: how long a publisher with
// default settings waits when the broker that leads its stream is killed, and when it is stopped in
// order. Brokers and control plane have their defaults, too.

import { connect } from "@felix/client";
import type { FelixClient } from "@felix/client";
import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DEFAULT_TIMING } from "./default_timing.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

/** Publishes one record after the other. */
class Publisher {
  acked = 0;
  failed = 0;
  longestMs = 0;
  isOver = false;
  #lastMs = performance.now();
  readonly done: Promise<void>;

  constructor(client: FelixClient) {
    this.done = this.#run(client);
  }

  /** Begins to count anew. */
  reset(): void {
    this.longestMs = this.failed = 0;
    this.#lastMs = performance.now();
  }

  async #run(client: FelixClient): Promise<void> {
    const stream = client.stream("events");
    while (!this.isOver) {
      try {
        await stream.publish("x");
        this.acked++;
      } catch {
        this.failed++;
        continue;
      }
      const now = performance.now();
      this.longestMs = Math.max(this.longestMs, now - this.#lastMs);
      this.#lastMs = now;
    }
  }
}

async function measure(how: "kill" | "terminate", rounds: number): Promise<string> {
  await using cluster = await ReplicatedCluster.start({ settings: DEFAULT_TIMING });
  await cluster.createStream("events");
  await cluster.settled();
  const { caFile, ...access } = cluster.access;
  const token = await cluster.clientToken();
  await using client = await connect({
    ...access,
    token,
    serverName: "localhost",
    tls: { caFile },
  });
  const publisher = new Publisher(client);
  const pausesMs: number[] = [];
  let failed = 0;
  for (let round = 0; round < rounds; round++) {
    await sleep(1000);
    const leader = await cluster.leaderOf("events");
    publisher.reset();
    await leader[how]();
    const acked = publisher.acked + 20;
    await poll(() => publisher.acked >= acked, { deadlineMs: 60_000, what: "more records" });
    pausesMs.push(publisher.longestMs);
    failed += publisher.failed;
    leader.start();
    await cluster.settled();
  }
  publisher.isOver = true;
  await publisher.done;
  pausesMs.sort((a, b) => a - b);
  const [middle, worst] = [pausesMs[rounds >> 1]!, pausesMs.at(-1)!].map(Math.round);
  return `${how}: longest pause p50 ${middle} ms, worst ${worst} ms; ${failed} publishes failed`;
}

if (import.meta.main) {
  const { values } = parseArgs({ options: { rounds: { type: "string", default: "10" } } });
  for (const how of ["kill", "terminate"] as const) {
    const line = await measure(how, Number(values.rounds));
    print(line);
  }
}
