// Counts children in their parents' tables, and starts the parents (spec/jobs.md §11). Rule: a
// table stays ready until its parent no longer waits, so any process can finish a release.

import type { DependencyChange, DependencyEntry, JobEntry } from "@felix/wire";
import { whileGrowing } from "../../groups/worker/ack_batches.ts";
import { discard } from "../bullmq/adds.ts";
import { JobChanges } from "../bullmq/job_changes.ts";
import { headerOf, idOf, lastFailedMs, NEVER_MS, stateOf } from "../bullmq/job_format.ts";
import type { SharedQueue } from "../bullmq/shared_queue.ts";
import { changeOf, childOf, type ChildTable, countOf, type TableState } from "./child_table.ts";
import { addMissing, openTable } from "./flow_adds.ts";
import { type Child, failureOf, fits, keyOf, type Member, partsOf } from "./flow_format.ts";
import { type OnDrained, payloadOf, type QueueOf, VALUE_BYTES } from "./flow_format.ts";
import { type Ending, endWait, isDrainedFrom, isWaitingTimer, rewrite } from "./parent_timer.ts";

export class TableParents {
  readonly #queueOf: QueueOf;
  readonly #onDrained: OnDrained;
  /** By table, the changes that share its next request. */
  readonly #batches = new Map<string, { changes: DependencyChange[]; sent: Promise<TableState> }>();
  /** By table, its last release. Callers share one that has not started. */
  readonly #releases = new Map<string, { hasStarted: boolean; ended: Promise<void> }>();

  constructor(queueOf: QueueOf, onDrained: OnDrained) {
    this.#queueOf = queueOf;
    this.#onDrained = onDrained;
  }

  /** Stores `child` if its entry is in one of the states `from`. `follow` must come after it. */
  store(table: ChildTable, child: Child, from: DependencyChange["from"]): Promise<TableState> {
    const { key } = table;
    let batch = this.#batches.get(key);
    if (batch === undefined) {
      const changes: DependencyChange[] = [];
      const sent = whileGrowing(changes).then(() => {
        this.#batches.delete(key);
        return table.write(changes);
      });
      batch = { changes, sent };
      this.#batches.set(key, batch);
    }
    batch.changes.push(changeOf(child, from));
    return batch.sent;
  }

  /** Starts or fails the parent, if the stored outcome of `child` calls for that. */
  async follow(table: ChildTable, child: Child, state: TableState): Promise<void> {
    if (state.status === "ready") await this.release(table);
    else if (child.outcome === "failed" && countOf(state, "failed") > 0) {
      await failAtNextStart(table.queue, await table.parent(), child);
    }
  }

  /** Ends the wait of a table's parent, if the table is ready. */
  release(table: ChildTable): Promise<void> {
    const last = this.#releases.get(table.key);
    if (last?.hasStarted === false) return last.ended;
    const ended: Promise<void> = Promise.allSettled([last?.ended]).then(() => {
      own.hasStarted = true;
      return this.#release(table);
    }).finally(() => this.#releases.get(table.key) === own && this.#releases.delete(table.key));
    const own = { hasStarted: false, ended };
    this.#releases.set(table.key, own);
    return ended;
  }

  /** Marks a parent as whole. Unless it `isWhole`, first adds what its producer has left out. */
  async completeAdd(table: ChildTable, isWhole: boolean): Promise<void> {
    for (;;) {
      const entry = await table.parent();
      if (!isWaitingTimer(entry) || Number(entry.due_ms) === NEVER_MS) return;
      const [data, family] = partsOf(entry);
      if (!isWhole) {
        await openTable(table, headerOf(entry.block), family);
        const { entries } = await table.entries({}, 0);
        await addMissing(this.#queueOf, { ...family, children: entries.map(childOf) });
      }
      const payload = payloadOf(data, { children: family.children });
      if (await rewrite(table.queue, entry, payload, { at: NEVER_MS })) return;
    }
  }

  async #release(table: ChildTable): Promise<void> {
    for (let ending: Ending = "changed"; ending === "changed";) {
      const [state, entry] = await Promise.all([
        table.read({ state: "failed", limit: 1 }),
        table.parent(),
      ]);
      if (state.status !== "ready") return;
      const [failed] = state.entries.map(childOf);
      if (entry === undefined || stateOf(entry) !== "waiting-children") break;
      ending = entry.state === "delayed"
        ? await this.#endWait(table, entry, failed)
        : await endParking(table, entry, state, failed);
      if (ending === "drained") await this.#onDrained(table.queue, entry);
    }
    await table.write([], { action: "release" });
  }

  /** Copies the outcomes into the payload, which outlives the table. */
  async #endWait(table: ChildTable, entry: JobEntry, failed: Child | undefined): Promise<Ending> {
    const [data, family] = partsOf(entry);
    const { entries } = await table.entries({}, VALUE_BYTES);
    const known = new Map(family.children.map((child) => [keyOf(child), child]));
    const children = entries.map(childOf).map((child) => {
      const { failsParent, value } = known.get(keyOf(child)) ?? {};
      return { ...child, failsParent, value: child.value ?? value };
    });
    await addMissing(this.#queueOf, { ...family, children });
    // A worker of 0.6.0 has written its result only into the payload, if the result is large.
    const missed = children.filter(({ value }, at) => value && !entries[at]?.value?.length);
    if (missed.length > 0) await table.write(missed.map((child) => changeOf(child, ["completed"])));
    let payload = payloadOf(data, { children });
    if (!fits(payload)) {
      payload = payloadOf(data, {
        children: children.map((each) => ({ ...each, value: undefined })),
      });
    }
    if (!fits(payload)) payload = payloadOf(data, { children: family.children });
    const last = failed ? [failed] : lastEnded(entries);
    return await endWait(table.queue, entry, payload, last, { isReleased: true });
  }
}

/** Readies a parked parent for the release of its table, which resumes it. */
async function endParking(
  table: ChildTable,
  entry: JobEntry,
  state: TableState,
  failed: Child | undefined,
): Promise<Ending> {
  if (failed) await failAtNextStart(table.queue, entry, failed);
  if (failed || countOf(state, "drained") === 0) return "started";
  const { entries } = await table.entries({}, 0);
  if (!lastEnded(entries).some((child) => isDrainedFrom(table.queue, child))) return "started";
  await discard(table.queue, entry);
  return "drained";
}

/** The child that ended last, if any has. */
function lastEnded(entries: readonly DependencyEntry[]): Child[] {
  const ended = entries.filter(({ state }) => state !== "pending");
  return ended.sort((one, other) => Number(other.version - one.version)).slice(0, 1).map(childOf);
}

/** Fails a parent that is no longer a waiting timer at its next start, and ends its delay. */
export async function failAtNextStart(
  queue: SharedQueue,
  entry: JobEntry | undefined,
  child: Member,
): Promise<void> {
  if (entry === undefined || ["failed", "unknown"].includes(stateOf(entry))) return;
  const changes = new JobChanges(queue, (call) => call());
  if (entry.state !== "delayed") {
    const failure = { reason: failureOf(child), afterMs: lastFailedMs(entry) };
    await changes.note(idOf(entry), "moveToFinished", (notes) => notes.failure = failure);
  }
  if (stateOf(entry) === "delayed") await changes.promoteEntry(entry);
}
