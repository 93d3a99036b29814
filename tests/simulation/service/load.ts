// One client whose calls arrive at a steady rate. No call waits for another, so the load does not
// slow down when the cluster does.

import type { IdempotentProducer } from "@felix/client";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import { ignoreFailedCall } from "../cluster/workload/liveness.ts";
import { type KindName, KINDS, RESOURCE, type Target } from "./calls.ts";
import { median, type Sample } from "./measures.ts";
import type { Plan } from "./plan.ts";

/** A deadline is a multiple of at least this, since one packet in a hundred takes up to 40 ms. */
const MIN_LONE_MS = 40;
const LONE_CALLS = 5;

export class SteadyLoad {
  /** All calls, in call order. */
  readonly samples: Sample[] = [];
  /** The median latency of the slowest kind of call, with no other call in flight. */
  loneMs = 0;
  #timeoutMs = 30_000;
  #timer: ReturnType<typeof setInterval> | undefined;
  readonly #inFlight = new Set<Promise<void>>();

  private constructor(readonly target: Target) {}

  /** Connects a client, times each kind of call alone, and starts the load. */
  static async start(cluster: SimulatedCluster, plan: Plan): Promise<SteadyLoad> {
    const client = await cluster.connect(await seedOf(cluster, plan));
    let producer: IdempotentProducer;
    if (plan.kinds.includes("producer")) producer = await client.stream(RESOURCE).producer();
    const load = new SteadyLoad({ client, producer: () => producer });
    for (const kind of plan.kinds) {
      for (let count = 0; count < LONE_CALLS; count++) await load.#call(kind, "key0");
      const times = load.samples.slice(-LONE_CALLS).map(({ startMs, endMs }) => endMs - startMs);
      load.loneMs = Math.max(load.loneMs, median(times));
    }
    load.#timeoutMs = Math.round(plan.deadline * Math.max(MIN_LONE_MS, load.loneMs));
    const { random } = cluster.scheduler;
    load.#timer = setInterval(() => {
      void load.#call(random.pick(plan.kinds), `key${random.below(plan.keys)}`);
    }, 1000 / plan.rate);
    return load;
  }

  get timeoutMs(): number {
    return this.#timeoutMs;
  }

  /** The calls of a kind that were in flight at some time since `fromMs`. */
  since(kind: KindName, fromMs: number): Sample[] {
    return this.samples.filter((sample) => sample.kind === kind && sample.endMs >= fromMs);
  }

  /** Makes no further call, and waits for those in flight. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#inFlight);
  }

  #call(kind: KindName, key: string): Promise<void> {
    const number = this.samples.length + 1;
    const sample: Sample = { kind, key, number, startMs: performance.now(), endMs: Infinity };
    this.samples.push(sample);
    const ended = KINDS[kind].run(this.target, { key, number, timeoutMs: this.#timeoutMs })
      .then((evidence) => {
        Object.assign(sample, evidence);
      }, (error) => {
        ignoreFailedCall(error);
        sample.error = { name: error.name, outcomeUnknown: error.outcomeUnknown };
      })
      .then(() => {
        sample.endMs = performance.now();
        this.#inFlight.delete(ended);
      });
    this.#inFlight.add(ended);
    return ended;
  }
}

/** The option that gives the client a single address, if the plan asks for that. */
async function seedOf(cluster: SimulatedCluster, plan: Plan): Promise<{ addresses?: string }> {
  if (plan.addresses === "all") return {};
  const leader = await cluster.leaderOf(RESOURCE);
  const follower = cluster.brokers.find((broker) => broker !== leader) ?? leader;
  return { addresses: (plan.addresses === "leader" ? leader : follower).address };
}
