// Answers BullMQ's questions about the children of a job, from its table or from its payload.

import type { DependencyState } from "@felix/wire";
import { ErrorCode, unsupported } from "../bullmq/bullmq_types.ts";
import { childOf, type ChildTable, countOf, type TableState } from "./child_table.ts";
import { type Child, keyOf } from "./flow_format.ts";

/** As on Redis, a scan of at most this many children has one page, whatever its `count`. */
const SMALL_SET = 128;
/** By BullMQ's name. */
export const STATES = {
  processed: "completed",
  unprocessed: "pending",
  ignored: "ignored",
  failed: "failed",
} as const;

export type ChildType = keyof typeof STATES;

/** The pages that `getDependencies` asks for. */
export type Pages = Partial<Record<ChildType, { cursor?: number; count?: number }>>;

/** The children of one job. */
export interface Children {
  count(state: DependencyState): number;
  /** Up to `limit` children from the cursor `start`. After the last page, `next` is 0. */
  scan(
    state: DependencyState,
    start?: number,
    limit?: number,
    withValues?: boolean,
  ): Promise<{ children: Child[]; next: number }>;
}

export function childrenInTable(table: ChildTable, counted: TableState): Children {
  return {
    count: (state) => countOf(counted, state),
    async scan(state, start = 0, limit = Infinity, withValues = true) {
      const page = await table.entries({ state, start, limit }, withValues ? Infinity : 0);
      return { children: page.entries.map(childOf), next: page.next ?? 0 };
    },
  };
}

export function childrenInList(all: readonly Child[]): Children {
  const from = (state: DependencyState, start: number): Child[] =>
    all.slice(start).filter(({ outcome = "pending" }) => outcome === state);
  return {
    count: (state) => from(state, 0).length,
    scan(state, start = 0, limit = Infinity) {
      const found = from(state, start);
      const following = found[limit];
      const next = following ? all.indexOf(following) : 0;
      return Promise.resolve({ children: found.slice(0, limit), next });
    },
  };
}

/** The children at the ranks `start` to `end`, both included; an `end` below 0 means the last. */
export async function rangeOfChildren(
  all: Children,
  state: DependencyState,
  start: number,
  end: number,
): Promise<Child[]> {
  const { next } = start > 0 ? await all.scan(state, 0, start, false) : { next: 0 };
  if (start > 0 && next === 0) return [];
  return (await all.scan(state, next, end < 0 ? Infinity : Math.max(0, end - start + 1))).children;
}

/** The result of a completed child, as JSON. */
export function resultOfChild(child: Child): string {
  return child.value ??
    unsupported(
      `a result as large as that of ${keyOf(child)}`,
      "store it elsewhere",
      "large result",
    );
}

/** The `failedReason` of an ignored child. */
export function reasonOfChild({ value = "" }: Child): string {
  return value;
}

export function byKey<Value>(
  { children }: { readonly children: readonly Child[] },
  valueOf: (child: Child) => Value,
): Record<string, Value> {
  return Object.fromEntries(children.map((child) => [keyOf(child), valueOf(child)]));
}

/** The answer to `getDependencies`. */
export async function dependenciesOf(all: Children, pages: Pages): Promise<object> {
  const isPaged = !!(pages.processed ?? pages.unprocessed ?? pages.ignored ?? pages.failed);
  const scan = (type: ChildType) => {
    const { cursor = 0, count = 20 } = pages[type] ?? {};
    const isWhole = !isPaged || all.count(STATES[type]) <= SMALL_SET;
    if (isPaged && !pages[type]) return undefined;
    return all.scan(STATES[type], Number(cursor), isWhole ? Infinity : Math.max(1, count));
  };
  // Pending children go first, so that one that ends meanwhile is not missing from both lists.
  const unprocessed = await scan("unprocessed");
  const { cursor = 0, count = isPaged ? 20 : 0 } = pages.failed ?? {};
  const [processed, ignored, failed] = await Promise.all([
    scan("processed"),
    scan("ignored"),
    !isPaged || pages.failed ? rangeOfChildren(all, "failed", cursor, cursor + count - 1) : null,
  ]);
  const lists = {
    ...processed && { processed: byKey(processed, (child) => JSON.parse(resultOfChild(child))) },
    ...unprocessed && { unprocessed: unprocessed.children.map(keyOf) },
    ...failed && { failed: failed.map(keyOf) },
    ...ignored && { ignored: byKey(ignored, reasonOfChild) },
  };
  if (!isPaged) return lists;
  return {
    ...lists,
    ...processed && { nextProcessedCursor: processed.next },
    ...unprocessed && { nextUnprocessedCursor: unprocessed.next },
    ...ignored && { nextIgnoredCursor: ignored.next },
    ...failed && { nextFailedCursor: cursor + count },
  };
}

/** Throws as Redis does if a parent is to complete before its children have. */
export function checkCompletable(id: string, children: Children): void {
  if (children.count("pending") > 0) {
    const error = new Error(`Job ${id} has pending dependencies. moveToFinished`);
    throw Object.assign(error, { code: ErrorCode.pendingChildren });
  }
  checkNoneFailed(id, children, "moveToFinished");
}

export function checkNoneFailed(id: string, children: Children, command: string): void {
  if (children.count("failed") === 0) return;
  const text = `Cannot complete job ${id} because it has at least one failed child`;
  const members = { name: "UnrecoverableError", code: ErrorCode.failedChildren };
  throw Object.assign(new Error(`${text}. ${command}`), members);
}
