// The table in which a broker counts the children of one parent (spec/jobs.md §11, §12).

import type { DependencyChange, DependencyEntry, DependencyState, JobEntry } from "@felix/wire";
import { JOB_LIMITS } from "@felix/wire";
import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import type { Answer, Body } from "../../jobs/queue_link.ts";
import { felixId, hasLateChildren, type Header, headerOf } from "../bullmq/job_format.ts";
import type { SharedQueue } from "../bullmq/shared_queue.ts";
import { type Child, memberIn, parentOf, type QueueOf, VALUE_BYTES } from "./flow_format.ts";

const REQUEST_BYTES = 1024 * 1024;

export type TableState = Pick<Answer<"deno.dependency_read">, "status" | "counts">;
type Action = Pick<Body<"deno.dependency_write">, "id" | "offset" | "action">;
type Selection = Partial<Omit<Body<"deno.dependency_read">, "table">>;

export class ChildTable {
  constructor(readonly queue: SharedQueue, readonly name: string) {}

  /** The table of a parent that a `FlowProducer` has added. `id` is its Felix id. */
  static ofFlow(queue: SharedQueue, flow: string | undefined, id: string | undefined): ChildTable {
    return new ChildTable(queue, `${flow}.${id}`);
  }

  /** The table that a job has or would get; `undefined` if it cannot have one. */
  static forJob(queue: SharedQueue, entry: Partial<JobEntry>): ChildTable | undefined {
    const { waits, tabled, isReleased, flow, timestamp = 0 } = headerOf(entry.block);
    if (waits !== undefined) {
      return tabled && (waits || isReleased) ? ChildTable.ofFlow(queue, flow, entry.id) : undefined;
    }
    if (entry.offset === undefined) return undefined;
    return new ChildTable(queue, `@${timestamp}.${entry.offset}`);
  }

  /** The table of a job, if it has been given one. */
  static ofJob(queue: SharedQueue, entry: Partial<JobEntry>): ChildTable | undefined {
    const isParent = headerOf(entry.block).waits !== undefined || hasLateChildren(entry);
    return isParent ? ChildTable.forJob(queue, entry) : undefined;
  }

  /** The table of a job's parent, if that has one. */
  static async ofParent(queueOf: QueueOf, header: Header): Promise<ChildTable | undefined> {
    const parent = parentOf(header);
    if (parent === undefined) return undefined;
    const queue = queueOf(parent.queue, parent.prefix);
    if (header.parentTable) return new ChildTable(queue, header.parentTable);
    return header.tabled
      ? ChildTable.ofFlow(queue, header.flow, await felixId(parent.id))
      : undefined;
  }

  /** Tells it from the tables of all queues. */
  get key(): string {
    return `${this.queue.qualifiedName} ${this.name}`;
  }

  /** Names its job in a request. */
  get job(): { readonly id: string } | { readonly offset: bigint } {
    const [, offset] = /^@.*\.(\d+)$/.exec(this.name) ?? [];
    if (offset !== undefined) return { offset: BigInt(offset) };
    return { id: this.name.slice(this.name.indexOf(".") + 1) };
  }

  /** Reads its job, unless another job has taken that one's place. */
  async parent(): Promise<JobEntry | undefined> {
    const entry = await this.queue.entry(this.job);
    return entry && ChildTable.forJob(this.queue, entry)?.name === this.name ? entry : undefined;
  }

  /** Sends `changes` in as many requests as they need. The action follows the last change. */
  async write(
    changes: readonly DependencyChange[],
    { action, ...job }: Action = {},
  ): Promise<TableState> {
    const send = (changes: readonly DependencyChange[], last?: Action) =>
      this.queue.pipeline("deno.dependency_write", { table: this.name, changes, ...job, ...last });
    let part: DependencyChange[] = [];
    let bytes = 0;
    for (const change of changes) {
      if (part.length === JOB_LIMITS.batch || bytes > REQUEST_BYTES) {
        await send(part);
        part = [];
        bytes = 0;
      }
      part.push(change);
      bytes += change.id.length + (change.value?.length ?? 0);
    }
    return await send(part, action && { action });
  }

  /** Creates the table, and adds those of `children` that it lacks. */
  add(children: readonly Child[], action?: "wait"): Promise<TableState> {
    const changes = children.map((child) => changeOf(child, ["absent"]));
    return this.write(changes, { ...this.job, ...action && { action } });
  }

  /** Reads one page; by default, only the counts. */
  read(selection: Selection = {}): Promise<Answer<"deno.dependency_read">> {
    const body = { table: this.name, start: 0, limit: 0, ...selection };
    return this.queue.pipeline("deno.dependency_read", body);
  }

  /** Reads up to `limit` entries. After `valueBytes` of values, it reads no further values. */
  async entries(
    { start = 0, limit = Infinity, ...which }: Selection,
    valueBytes: number,
  ): Promise<{ entries: DependencyEntry[]; next: number | undefined }> {
    const entries: DependencyEntry[] = [];
    let next: number | undefined = start;
    while (next !== undefined && entries.length < limit) {
      const page = await this.read({
        ...which,
        start: next,
        limit: Math.min(limit - entries.length, JOB_LIMITS.batch),
        with_values: valueBytes > 0,
      });
      entries.push(...page.entries);
      for (const { value } of page.entries) valueBytes -= value?.length ?? 0;
      next = page.next;
    }
    return { entries, next };
  }
}

export function countOf({ counts }: Pick<TableState, "counts">, state: DependencyState): number {
  return counts.find((each) => each.state === state)?.count ?? 0;
}

/** Stores `child` if its entry is in one of the states `from`. */
export function changeOf(child: Child, from: DependencyChange["from"]): DependencyChange {
  const { prefix, queue, id, tag = 0, outcome, former, isRemoving, endsWait } = child;
  const marks = former || isRemoving ? JSON.stringify({ former, isRemoving }) : undefined;
  const text = outcome === undefined ? marks : child.value;
  const value = text ? toBytes(text.toWellFormed(), "job.complete") : undefined;
  return {
    source: `${prefix}:${queue}`,
    id,
    tag,
    state: outcome ?? "pending",
    from,
    ...value && value.length <= VALUE_BYTES && { value },
    ...endsWait && { ends_wait: true },
  };
}

export function childOf({ source, id, tag, state, value }: DependencyEntry): Child {
  const child = { ...memberIn(source, id), tag };
  const text = value?.length ? fromUtf8(value) : undefined;
  if (state !== "pending") return { ...child, outcome: state, value: text };
  try {
    const { former, isRemoving } = JSON.parse(text ?? "{}");
    return { ...child, former, isRemoving };
  } catch {
    // Any producer can write a value.
    return child;
  }
}
