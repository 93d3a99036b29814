// Counts the children of a stored parent that has no table, as clients up to 0.11.0 could add it
// (spec/jobs.md §11). Each outcome rewrites the parent's payload.

import type { JobEntry } from "@felix/wire";
import { type Header, headerOf, stateOf } from "../bullmq/job_format.ts";
import { mapBounded, type SharedQueue } from "../bullmq/shared_queue.ts";
import { addMissing } from "./flow_adds.ts";
import { fits, keyOf, lookUp, outcomeOf, parentOf, partsOf } from "./flow_format.ts";
import { type Child, type Family, type Member, payloadOf } from "./flow_format.ts";
import { type OnDrained, type QueueOf, tagOf } from "./flow_format.ts";
import { endWait, isWaitingTimer, rewrite } from "./parent_timer.ts";

/** The outcomes of many children gather for this long before their parent is written. */
const GATHER_MS = 100;

/** Changes a parent's family. It is applied again if another process has written first. */
type Change = (family: Family) => unknown;

export class PayloadParents {
  readonly #queueOf: QueueOf;
  readonly #onDrained: OnDrained;
  /** By parent, the changes that share its next write. */
  readonly #batches = new Map<string, { changes: Change[]; written: Promise<boolean> }>();

  constructor(queueOf: QueueOf, onDrained: OnDrained) {
    this.#queueOf = queueOf;
    this.#onDrained = onDrained;
  }

  /** Stores `child` unless its parent has its outcome; resolves to whether the parent waited. */
  async store(header: Header, child: Child): Promise<boolean> {
    const parent = parentOf(header);
    const { outcome, value, isRemoving } = child;
    return parent !== undefined && await this.change(parent, header.flow, ({ children }) => {
      const own = children.find((each) => each.id === child.id && keyOf(each) === keyOf(child));
      if (own === undefined || own.outcome !== undefined) return;
      Object.assign(own, { outcome, value }, isRemoving && { isRemoving });
    }, header.isOneOfMany);
  }

  /** Gives a waiting parent the children and outcomes that it lacks. */
  async check({ prefix, name }: SharedQueue, { id = "", flow }: Header): Promise<void> {
    await this.change({ prefix, queue: name, id }, flow, async (family) => {
      await addMissing(this.#queueOf, family);
      await this.#refresh(family.children.filter(({ outcome }) => !outcome), flow);
    });
  }

  /** A job's children as they are now. */
  async children(entry: JobEntry): Promise<Child[]> {
    const { flow, waits } = headerOf(entry.block);
    if (waits === undefined) return [];
    const [, { children }] = partsOf(entry);
    // A parent that a child has failed stores no further outcomes.
    const isStored = stateOf(entry) === "waiting-children";
    const isOpen = ({ outcome, value }: Child) =>
      outcome === "completed"
        ? value === undefined
        : !isStored && (!outcome || outcome === "failed");
    await this.#refresh(children.filter(isOpen), flow);
    return children;
  }

  /** Resolves to false, and changes nothing, if the parent no longer waits. */
  change(
    parent: Member,
    flow: string | undefined,
    change: Change,
    gathers = false,
  ): Promise<boolean> {
    const key = `${flow} ${keyOf(parent)}`;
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

  async #refresh(children: readonly Child[], flow: string | undefined): Promise<void> {
    await mapBounded(children, async (child) => {
      const now = outcomeOf({ tag: tagOf(flow), ...child }, await lookUp(this.#queueOf, child));
      // A removal does not undo an outcome.
      const isRemoved = now.outcome === "removed" || now.outcome === "drained";
      if (!isRemoved || !child.outcome) Object.assign(child, now);
    });
  }

  async #write(parent: Member, flow: string | undefined, changes: Change[]): Promise<boolean> {
    const queue = this.#queueOf(parent.queue, parent.prefix);
    for (;;) {
      const entry = await queue.find(parent.id);
      if (!isWaitingTimer(entry) || headerOf(entry.block).flow !== flow) return false;
      const [data, family] = partsOf(entry);
      const before = JSON.stringify(family);
      const open = family.children.filter(({ outcome }) => !outcome);
      for (const change of changes) await change(family);
      if (JSON.stringify(family) === before) return true;
      const outcomes = open.map(({ outcome }) => outcome);
      const waits = !outcomes.includes("failed") && outcomes.includes(undefined);
      if (!waits) await addMissing(this.#queueOf, family);
      if (!fits(payloadOf(data, family))) {
        for (const child of open) delete child.value;
      }
      const payload = payloadOf(data, family);
      if (waits) {
        if (await rewrite(queue, entry, payload, { at: Number(entry.due_ms) })) return true;
        continue;
      }
      const ending = await endWait(queue, entry, payload, open);
      if (ending === "drained") await this.#onDrained(queue, entry);
      if (ending !== "changed") return true;
    }
  }
}
