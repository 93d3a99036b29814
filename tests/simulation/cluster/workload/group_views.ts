// Views that ordered and filtered groups build, with members that fail, crash, stall and stop.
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
const TIMEOUT_MS = 500;

interface View {
  readonly name: string;
  readonly options: StreamGroupOptions;
  /** The subjects that the group must receive. A record without one has the empty subject. */
  readonly wanted: RegExp;
  /**
   * How its members consume: record by record, likewise but without runs, in batches, or with the
   * subject as `orderBy`.
   */
  readonly mode: "records" | "singly" | "batches" | "entities";
  /** The payloads that were applied, by shard and subqueue. */
  readonly applied: Map<string, string[]>;
}

interface Member {
  readonly process: SimulatedProcess;
  workers: GroupWorker[];
}

/** A handler of the view with `orderBy`. */
interface Running {
  readonly process: SimulatedProcess;
  readonly signal: AbortSignal;
  readonly stalls: number | undefined;
}

function viewOf(
  name: string,
  options: StreamGroupOptions,
  wanted: RegExp,
  mode: View["mode"] = "records",
): View {
  return { name, options, wanted, mode, applied: new Map() };
}

/** Names the records of a shard that `view` keeps in one order. */
function subqueueOf({ options, mode }: View, subject = ""): string {
  return options.ordered === "shard" && mode !== "entities" ? "" : subject;
}

/** Whether a view has applied the records `expected` of one subqueue as its group promises. */
function isComplete({ options, mode }: View, actual: string[], expected: string[]): boolean {
  if (!options.ordered) return new Set(actual).symmetricDifference(new Set(expected)).size === 0;
  if (mode === "singly") return `${actual}` === `${expected}`;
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
    viewOf("both", { ordered: true, subjects: ["eu.>"] }, /^eu\./, "singly"),
    viewOf("filtered", { subjects: ["*.*.paid", "us.1"] }, /paid$|^us\.1$/),
    viewOf("shard", { ordered: "shard", subjects: ["*.*"] }, /^\w+\.\d$/),
    viewOf("batches", { ordered: true }, /^/, "batches"),
    viewOf("entities", { ordered: "shard" }, /^/, "entities"),
  ];
  readonly #members: Member[] = [];
  readonly #running = new Map<string, Set<Running>>();
  /** How often each member has stalled. A handler that spans a stall cannot see its signal. */
  readonly #stalls = new Map<SimulatedProcess, number>();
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

  /** Pauses one member, briefly or until its claims have expired. */
  async stallMember(): Promise<void> {
    const { scheduler, profile: { claimMs } } = this.#cluster;
    const { process } = scheduler.random.pick(this.#members);
    scheduler.trace(process.name, "stalls");
    this.#stalls.set(process, (this.#stalls.get(process) ?? 0) + 1);
    process.pause();
    await sleep(scheduler.random.pick([1000, claimMs + 1000]));
    process.resume();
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
      for (
        const [subqueue, records] of Map.groupBy(logged, ({ subject }) => subqueueOf(view, subject))
      ) {
        const expected = records.filter(({ subject }) => wanted.test(subject))
          .map(({ payload }) => payload);
        const actual = applied.get(`${shard} ${subqueue}`) ?? [];
        if (isComplete(view, actual, expected)) continue;
        this.problems.push(`the view ${name} has ${actual} for "${subqueue}", not ${expected}`);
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
    const apply = async (events: BatchRecord[], context: HandlerContext, delayMs = 0) => {
      const stalls = this.#stalls.get(process);
      await sleep(delayMs + random.pick([0, 5, 100]));
      const hasStalled = stalls !== this.#stalls.get(process);
      const fails = hasStalled || events.some(isStubborn) || random.chance(0.1);
      if (fails) throw new Error("the view's database is down");
      context.signal.throwIfAborted();
      for (const event of events) {
        const payload = event.text();
        scheduler.trace(process.name, `${view.name} applies ${payload}`);
        const applied = view.applied.getOrInsert(
          `${event.shard} ${subqueueOf(view, event.subject)}`,
          [],
        );
        // Any group may repeat its latest record.
        if (applied.at(-1) !== payload) applied.push(payload);
      }
    };
    const group = client.stream(VIEWED).group(view.name, view.options);
    const options = { retry: { ...limit, baseMs: 100, maxMs: 400 }, onError() {} };
    if (view.mode === "batches") return group.consumeBatch(apply, { ...options, size: 8 });
    if (view.mode !== "entities") {
      const prefetch = view.mode === "singly" && { prefetch: 0 };
      return group.consume((event, context) => apply([event], context), {
        ...options,
        ...prefetch,
      });
    }
    const orderBy = ({ subject = "" }: BatchRecord): string => subject;
    return group.consume(async (event, context) => {
      using _ = this.#enter(`${event.shard} ${event.subject}`, process, context.signal);
      await apply([event], context, random.chance(0.01) ? 2 * TIMEOUT_MS : 0);
    }, { ...options, orderBy, concurrency: 4, timeoutMs: TIMEOUT_MS });
  }

  /** Notes that an entity's handler runs, and reports an overlap with one that may continue. */
  #enter(entity: string, process: SimulatedProcess, signal: AbortSignal): Disposable {
    const running = this.#running.getOrInsert(entity, new Set());
    const isLive = (each: Running) =>
      !each.process.isDead && !each.signal.aborted &&
      each.stalls === this.#stalls.get(each.process);
    const own = { process, signal, stalls: this.#stalls.get(process) };
    if (isLive(own) && [...running].some(isLive)) {
      this.problems.push(`two handlers of the entity "${entity}" overlap`);
    }
    running.add(own);
    return { [Symbol.dispose]: () => running.delete(own) };
  }
}
