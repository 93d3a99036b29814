// Keeps the parents of flows up to date (spec/jobs.md §11). Rule: a parent learns only committed
// outcomes. The process that ends a child reports it, and if that process dies first, a worker of
// the parent's queue finds out.

import type { JobEntry } from "@felix/wire";
import { toBytes } from "../../internal/bytes.ts";
import { discard, type FreeId, jobContent, TAKEN_MS, untilFired } from "./adds.ts";
import { ErrorCode, unsupported } from "./bullmq_types.ts";
import { addFlows, addMissing, type FlowEntry } from "./flow_adds.ts";
import { keyOf, lookUp, memberOf, outcomeOf } from "./flow_format.ts";
import { type Child, type Family, partsOf, payloadOf, type QueueOf } from "./flow_format.ts";
import { JobChanges } from "./job_changes.ts";
import { type Header, headerOf, lastFailedMs, parentKeyOf, stateOf } from "./job_format.ts";
import { Lists } from "./lists.ts";
import { mapBounded, referenceOf, type SharedQueue } from "./shared_queue.ts";

/** A parent stores results while its payload is below this size. */
const VALUE_BYTES = 6_000_000;
/** A worker rests this many times as long as its check of the parents took. */
const REST = 10;
/** The outcomes of many children gather for this long before their parent is written. */
const GATHER_MS = 100;

/** Changes a parent's family. It is applied again if another process has written first. */
type Change = (family: Family) => unknown;

export class Flows {
  readonly #queue: SharedQueue;
  readonly #queueOf: QueueOf;
  /** By parent, the changes that share its next write. */
  readonly #batches = new Map<string, { changes: Change[]; written: Promise<boolean> }>();
  #nextCheckMs = 0;

  constructor(queue: SharedQueue, queueOf: QueueOf) {
    this.#queue = queue;
    this.#queueOf = queueOf;
  }

  async add(entries: readonly FlowEntry[]): Promise<void> {
    const first = await addFlows(this.#queueOf, entries, this.freeId);
    if (first === undefined) return;
    // All jobs are stored, and a worker's check makes up for this write.
    await this.#change(keyOf(first), first.header.flow, (family) => delete family.unadded)
      .catch(() => {});
  }

  readonly freeId: FreeId = async (queue, removed) => {
    // A check looks a child up by its id, so this is the last chance to report for a dead worker.
    const header = { ...headerOf(removed.block), isOneOfMany: false };
    await this.#changeChild(header, (child) => {
      const end = outcomeOf(child, removed, header.flow);
      if (end.outcome === "completed" || end.outcome === "failed") Object.assign(child, end);
    }, queue).catch((error) => {
      if (error.code !== "not_found" && error.code !== "forbidden") throw error;
    });
    // The broker may still hold the id for a job that a rule has removed.
    await discard(queue, removed);
  };

  /** Reports a job that has finished or was removed to its parent. `value` is its result. */
  async report(
    job: Pick<JobEntry, "offset" | "origin">,
    header: Header,
    value?: string,
  ): Promise<void> {
    const parent = parentKeyOf(header.opts);
    if (parent === undefined) return;
    const entry = await this.#queue.entry(referenceOf(job));
    const key = this.#keyOf(header);
    const wasWaiting = await this.#changeChild(header, (child) => {
      Object.assign(child, outcomeOf(child, entry, header.flow));
      if (child.outcome === "completed") child.value ??= value;
    });
    const own = { ...memberOf(key), failsParent: header.opts.failParentOnFailure };
    if (!wasWaiting && outcomeOf(own, entry, header.flow).outcome === "failed") {
      await this.#failAgain(parent, header.flow, key);
    }
  }

  /** Runs `check` for a worker, unless the last one was too recent. */
  async checkInTurn(signal: AbortSignal): Promise<void> {
    const startMs = performance.now();
    if (startMs < this.#nextCheckMs) return;
    this.#nextCheckMs = Infinity;
    try {
      await this.check(signal);
    } finally {
      this.#nextCheckMs = startMs + (REST + 1) * (performance.now() - startMs);
    }
  }

  /** Gives the waiting parents of this queue the children and outcomes that they lack. */
  async check(signal?: AbortSignal): Promise<void> {
    let failure: unknown;
    for await (const { block } of new Lists(this.#queue).parents()) {
      if (signal?.aborted) return;
      const header = headerOf(block);
      await this.#change(this.#keyOf(header), header.flow, async (family) => {
        await this.#addRest(family);
        await this.#refresh(family.children.filter(({ outcome }) => !outcome), header.flow);
      }).catch((error) => failure = error);
    }
    if (failure !== undefined) throw failure;
  }

  /** Reports the jobs that a call for many has removed. */
  async drained(entries: readonly JobEntry[]): Promise<void> {
    await mapBounded(entries, ({ block }) => {
      return this.#changeChild(headerOf(block), (child) => child.outcome = "drained");
    });
  }

  /** A job's children as they are now. */
  async children(id: string): Promise<Child[]> {
    const entry = await this.#queue.existing(id);
    const { flow, waits } = headerOf(entry?.block);
    if (waits === undefined) return [];
    const [, { children }] = partsOf(entry!);
    // A parent that a child has failed stores no further outcomes.
    const isStored = stateOf(entry) === "waiting-children";
    const isOpen = ({ outcome, value }: Child) =>
      outcome === "completed"
        ? value === undefined
        : !isStored && (!outcome || outcome === "failed");
    await this.#refresh(children.filter(isOpen), flow);
    return children;
  }

  /** Removes a job of a flow; resolves to false if it or one of the others is running. */
  async remove(entry: JobEntry, withChildren: boolean): Promise<boolean> {
    const header = headerOf(entry.block);
    const tree: [SharedQueue, JobEntry][] = [[this.#queue, entry]];
    for (const [, job] of tree) {
      if (job.state === "active") return false;
      if (!withChildren || headerOf(job.block).waits === undefined) continue;
      await mapBounded(partsOf(job)[1].children, async (child) => {
        const found = await lookUp(this.#queueOf, child);
        if (stateOf(found) === "unknown" || headerOf(found!.block).flow !== header.flow) return;
        tree.push([this.#queueOf(child.queue, child.prefix), found!]);
      });
    }
    await this.#changeChild(header, (child) => child.isRemoving = true);
    if (!await discard(this.#queue, entry)) return false;
    // Parents go first, since the removal of their children would start them.
    const isParent = ([, job]: typeof tree[0]) => headerOf(job.block).waits !== undefined;
    for (const each of tree.slice(1).filter(isParent)) await discard(...each);
    await mapBounded(tree.slice(1).filter((each) => !isParent(each)), (each) => discard(...each));
    if (entry.state === "completed") await this.report(entry, header);
    else await this.#changeChild(header, (child) => child.outcome = "removed");
    return true;
  }

  #keyOf({ id }: Header, { prefix, name } = this.#queue): string {
    return keyOf({ prefix, queue: name, id: id! });
  }

  async #refresh(children: readonly Child[], flow: string | undefined): Promise<void> {
    await mapBounded(children, async (child) => {
      const now = outcomeOf(child, await lookUp(this.#queueOf, child), flow);
      // A removal does not undo an outcome.
      const isRemoved = now.outcome === "removed" || now.outcome === "drained";
      if (!isRemoved || !child.outcome) Object.assign(child, now);
    });
  }

  async #addRest(family: Family): Promise<void> {
    const ended = new Set(family.children.filter(({ outcome }) => outcome).map(keyOf));
    await addMissing(this.#queueOf, family.unadded?.filter((job) => !ended.has(keyOf(job))) ?? []);
    delete family.unadded;
  }

  /** Changes what a job's parent knows of it, unless that has its outcome. */
  async #changeChild(
    header: Header,
    change: (child: Child) => unknown,
    queue = this.#queue,
  ): Promise<boolean> {
    const parent = parentKeyOf(header.opts);
    const key = this.#keyOf(header, queue);
    return parent !== undefined && await this.#change(parent, header.flow, ({ children }) => {
      const child = children.find((each) => each.id === header.id && keyOf(each) === key);
      if (child !== undefined && child.outcome === undefined) change(child);
    }, header.isOneOfMany);
  }

  /** Resolves to false, and changes nothing, if the parent no longer waits. */
  #change(
    parent: string,
    flow: string | undefined,
    change: Change,
    gathers = false,
  ): Promise<boolean> {
    const key = `${flow} ${parent}`;
    const last = this.#batches.get(key);
    if (last?.changes.length) {
      last.changes.push(change);
      return last.written;
    }
    const changes = [change];
    const written = Promise.allSettled([last?.written])
      .then(() => gathers && new Promise((end) => setTimeout(end, GATHER_MS)))
      .then(() => this.#write(parent, flow, changes.splice(0)))
      .finally(() => this.#batches.get(key)?.changes === changes && this.#batches.delete(key));
    this.#batches.set(key, { changes, written });
    return written;
  }

  async #write(parent: string, flow: string | undefined, changes: Change[]): Promise<boolean> {
    const { prefix, queue: name, id } = memberOf(parent);
    const queue = this.#queueOf(name, prefix);
    for (;;) {
      const entry = await queue.find(id);
      const header = headerOf(entry?.block);
      if (entry?.state !== "delayed" || !header.waits || header.flow !== flow) return false;
      const [data, family] = partsOf(entry);
      const before = JSON.stringify(family);
      const open = family.children.filter((c) => !c.outcome);
      for (const change of changes) await change(family);
      if (JSON.stringify(family) === before) return true;
      const failed = open.find(({ outcome }) => outcome === "failed");
      const waits = !failed && open.some(({ outcome }) => !outcome);
      if (!waits) await this.#addRest(family);
      const isDrained = (child: Child) =>
        child.outcome === "drained" && child.queue === name && child.prefix === prefix;
      if (!waits && !failed && open.some(isDrained)) {
        await discard(queue, entry);
        await this.#changeChild(header, (child) => child.outcome = "drained", queue);
        return true;
      }
      if (toBytes(payloadOf(data, family), "queue.add").length > VALUE_BYTES) {
        for (const child of open) delete child.value;
      }
      const isUrgent = !waits && !failed && !open.some(({ outcome }) => outcome === "completed");
      const delayMs = !isUrgent && header.opts.delay! > 0 ? Number(header.opts.delay) : 0;
      const next = { ...header, waits, isUrgent, failure: failed && failureOf(keyOf(failed)) };
      const due = waits ? { at: Number(entry.due_ms) } : { delayMs };
      const options = { id: entry.id!, replace: true, dedupeMs: TAKEN_MS, ...due };
      const link = await queue.link();
      const content = jobContent(queue, link, payloadOf(data, family), next, options);
      const job = { ...content, if_revision: entry.revision! };
      const [placed] = await link.jobs.add(link.scope, [{ job, to: 0 }], "queue.add", queue.call);
      if (placed!.receipt.duplicate) continue;
      if (!waits && delayMs === 0) await untilFired(queue, { id: entry.id! });
      return true;
    }
  }

  /** Fails a parent that no longer waits at its next start, and ends its delay. */
  async #failAgain(parent: string, flow: string | undefined, child: string): Promise<void> {
    const { prefix, queue: name, id } = memberOf(parent);
    const queue = this.#queueOf(name, prefix);
    const entry = await queue.existing(id);
    const changes = new JobChanges(queue, (call) => call());
    if (entry === undefined || entry.state === "dead" || headerOf(entry.block).flow !== flow) {
      return;
    }
    if (entry.state !== "delayed") {
      const failure = { reason: failureOf(child), afterMs: lastFailedMs(entry) };
      await changes.note(id, "moveToFinished", (notes) => notes.failure = failure);
    }
    if (stateOf(entry) === "delayed") await changes.promoteEntry(entry);
  }
}

function failureOf(child: string): string {
  return `child ${child} failed`;
}

/** Throws as Redis does if a parent was retried before its children completed. */
export function checkCompletable(id: string, children: readonly Child[]): void {
  const outcomes = children.map(({ outcome }) => outcome);
  if (outcomes.includes(undefined)) {
    const error = new Error(`Job ${id} has pending dependencies. moveToFinished`);
    throw Object.assign(error, { code: ErrorCode.pendingChildren });
  }
  if (!outcomes.includes("failed")) return;
  const text = `Cannot complete job ${id} because it has at least one failed child`;
  const members = { name: "UnrecoverableError", code: ErrorCode.failedChildren };
  throw Object.assign(new Error(`${text}. moveToFinished`), members);
}

/** The results of the completed `children` as JSON, by their keys. */
export function valuesOf(children: readonly Child[]): Record<string, string> {
  const completed = children.filter(({ outcome }) => outcome === "completed");
  return Object.fromEntries(completed.map((child) => [
    keyOf(child),
    child.value ??
      unsupported(`a result as large as that of ${keyOf(child)}`, "store it elsewhere"),
  ]));
}

/** Those of `children` that BullMQ lists as `type`. */
export function childrenOfType(children: readonly Child[], type: string): Child[] {
  return children.filter(({ outcome = "unprocessed" }) =>
    type === (outcome === "completed" ? "processed" : outcome)
  );
}

/** The pages that `getDependencies` asks for, by type. */
export type Pages = Record<string, { cursor?: number; count?: number } | undefined>;

/** The answer to `getDependencies`. As on Redis for small sets, a scan has a single page. */
export function dependenciesOf(children: readonly Child[], pages: Pages): object {
  const keys = (type: string) => childrenOfType(children, type).map(keyOf);
  const values = Object.entries(valuesOf(children)).map(([key, json]) => [key, JSON.parse(json)]);
  const processed = Object.fromEntries(values);
  const unprocessed = keys("unprocessed");
  const failed = keys("failed");
  if (!Object.values(pages).some(Boolean)) return { processed, unprocessed, failed, ignored: {} };
  const { cursor = 0, count = 20 } = pages["failed"] ?? {};
  const nextFailedCursor = cursor + count;
  return {
    ...pages["processed"] && { processed, nextProcessedCursor: 0 },
    ...pages["unprocessed"] && { unprocessed, nextUnprocessedCursor: 0 },
    ...pages["ignored"] && { ignored: {}, nextIgnoredCursor: 0 },
    ...pages["failed"] && { failed: failed.slice(cursor, nextFailedCursor), nextFailedCursor },
  };
}
