// Views that ordered and filtered groups build, with members that fail, crash and are replaced.
// Rule: through all faults, each view equals one pass over the log (spec/semantics.md §8.13).

import type {
  BatchRecord,
  FelixClient,
  GroupWorker,
  HandlerContext,
  StreamGroupOptions,
  StreamHandle,
} from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { poll, sleep } from "../../../support/poll.ts";
import { SHARDS, type SimulatedCluster, VIEWED } from "../cluster.ts";
import { SimulatedProcess } from "../scheduler.ts";
import { eventually, ignoreFailedCall, LIVENESS_MS } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const MEMBERS = 2;
const SUBJECTS = ["eu.1", "eu.2", "eu.3.paid", "us.1", "us.2.paid", undefined];
/** A stubborn record fails more often than a group without order would try it. */
const STUBBORN_FAILURES = 6;

interface View {
  readonly name: string;
  readonly options: StreamGroupOptions;
  /** The subjects that the group must receive. A record without one has the empty subject. */
  readonly wanted: RegExp;
  readonly isBatched: boolean;
  /** The payloads that were applied, by shard and lane. */
  readonly applied: Map<string, string[]>;
}

interface Member {
  readonly process: SimulatedProcess;
  workers: GroupWorker[];
}

function viewOf(
  name: string,
  options: StreamGroupOptions,
  wanted: RegExp,
  isBatched = false,
): View {
  return { name, options, wanted, isBatched, applied: new Map() };
}

/** Names the records of a shard that `view` keeps in one order. */
function laneOf({ options }: View, subject = ""): string {
  return options.ordered === "shard" ? "" : subject;
}

/** Whether a view has applied the records `expected` of one lane as its group promises. */
function isComplete({ options, isBatched }: View, actual: string[], expected: string[]): boolean {
  if (!options.ordered) return new Set(actual).symmetricDifference(new Set(expected)).size === 0;
  if (options.ordered === true && !isBatched) return `${actual}` === `${expected}`;
  // A run may be repeated. The view then goes back, and from there on it skips nothing.
  let next = 0;
  for (const payload of actual) {
    const at = expected.lastIndexOf(payload, next);
    if (at < 0) return false;
    next = at + 1;
  }
  return next === expected.length;
}

export class GroupViews {
  /** Differences between a view and the log. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #stream: StreamHandle;
  readonly #views = [
    viewOf("ordered", { ordered: true }, /^/),
    viewOf("both", { ordered: true, subjects: ["eu.>"] }, /^eu\./),
    viewOf("filtered", { subjects: ["*.*.paid", "us.1"] }, /paid$|^us\.1$/),
    viewOf("shard", { ordered: "shard", subjects: ["*.*"] }, /^\w+\.\d$/),
    viewOf("batches", { ordered: true }, /^/, true),
  ];
  readonly #members: Member[] = [];
  #processes = 0;
  #values = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#stream = client.stream(VIEWED);
  }

  async start(): Promise<void> {
    for (const { name, options } of this.#views) {
      const group = this.#stream.group(name, options);
      await eventually("no view", () => group.seek("earliest", { ifNew: true }).then(() => null));
    }
    for (let slot = 0; slot < MEMBERS; slot++) this.#spawn(slot);
  }

  /** Publishes a few records with one subject, or without any. */
  async publish(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const subject = random.pick(SUBJECTS);
    const records = Array.from({ length: 1 + random.below(3) }, () => {
      const payload = `${random.chance(0.03) ? "stubborn" : "v"}${this.#values++}`;
      return subject === undefined ? { payload } : { payload, subject };
    });
    await this.#stream.publishBatch(records, CALL).catch(ignoreFailedCall);
  }

  /** Kills or stops one member, and starts another. */
  replaceMember(): void {
    const { scheduler } = this.#cluster;
    const slot = scheduler.random.below(MEMBERS);
    const { process, workers } = this.#members[slot]!;
    const crashes = scheduler.random.chance(0.5);
    scheduler.trace(process.name, crashes ? "crashes" : "stops");
    process.after(0, async () => {
      if (!crashes) await Promise.all(workers.map((worker) => worker.stop()));
      process.kill();
    });
    this.#spawn(slot);
  }

  async finish(): Promise<void> {
    for (const { name } of this.#views) {
      await eventually(`the view ${name} is stuck`, async () => {
        const { shards } = await this.#stream.group(name).describe(CALL);
        const behind = shards.find(({ lag }) => lag > 0);
        return behind === undefined ? null : Deno.inspect(behind);
      }, LIVENESS_MS);
    }
    for (const { process } of this.#members) process.kill();
    for (let shard = 0; shard < SHARDS; shard++) {
      await eventually("the views' log cannot be read", () => this.#compare(shard));
    }
  }

  async #compare(shard: number): Promise<null> {
    const logged: { readonly subject: string; readonly payload: string }[] = [];
    for (let from = 0n;;) {
      const page = await this.#stream.read({ ...CALL, shard, from });
      for (const record of page.records) {
        logged.push({ subject: record.subject ?? "", payload: record.text() });
      }
      if (page.next === from) break;
      from = page.next;
    }
    for (const view of this.#views) {
      const { name, wanted, applied } = view;
      for (const [lane, records] of Map.groupBy(logged, ({ subject }) => laneOf(view, subject))) {
        const expected = records.filter(({ subject }) => wanted.test(subject))
          .map(({ payload }) => payload);
        const actual = applied.get(`${shard} ${lane}`) ?? [];
        if (isComplete(view, actual, expected)) continue;
        this.problems.push(`the view ${name} has ${actual} for "${lane}", not ${expected}`);
      }
    }
    return null;
  }

  #spawn(slot: number): void {
    const number = this.#processes++;
    const address = `198.51.${200 + (number >> 8)}.${number & 255}`;
    const process = new SimulatedProcess(this.#cluster.scheduler, `viewer${number}`, address);
    const member: Member = { process, workers: [] };
    this.#members[slot] = member;
    process.after(0, async () => {
      const connect = () => this.#cluster.connect();
      const client = await poll(connect, { everyMs: 1000, deadlineMs: Infinity });
      member.workers = this.#views.map((view) => this.#consume(client, view, process));
      await Promise.all(member.workers.map(({ done }) => done)).catch((error) => {
        // If a power failure loses the group's state, a member takes the group for deleted.
        if (error.code !== "group_removed") throw error;
        this.problems.push(error.message);
        process.kill();
        if (this.#members[slot] === member) this.#spawn(slot);
      });
    });
  }

  #consume(client: FelixClient, view: View, process: SimulatedProcess): GroupWorker {
    const { scheduler, scheduler: { random } } = this.#cluster;
    const limit = view.options.ordered ? {} : { maxAttempts: 1000 };
    const isStubborn = (event: BatchRecord): boolean =>
      event.text().startsWith("stubborn") && event.attempts <= STUBBORN_FAILURES;
    const apply = async (events: BatchRecord[], context: HandlerContext): Promise<void> => {
      await sleep(random.pick([0, 5, 100]));
      const fails = events.some(isStubborn) || random.chance(0.1);
      if (fails) throw new Error("the view's database is down");
      context.signal.throwIfAborted();
      for (const event of events) {
        const payload = event.text();
        scheduler.trace(process.name, `${view.name} applies ${payload}`);
        const applied = view.applied.getOrInsert(
          `${event.shard} ${laneOf(view, event.subject)}`,
          [],
        );
        // Any group may repeat its latest record.
        if (applied.at(-1) !== payload) applied.push(payload);
      }
    };
    const group = client.stream(VIEWED).group(view.name, view.options);
    const options = { retry: { ...limit, baseMs: 100, maxMs: 400 }, onError() {} };
    if (view.isBatched) return group.consumeBatch(apply, { ...options, size: 8 });
    return group.consume((event, context) => apply([event], context), options);
  }
}
