// Mutations that each make a valid history violate at least one rule. A mutation that does not
// apply returns `null`, never a history that is still valid.

import type { Random } from "../../simulation/random.ts";
import type { Entry, FinalRecord, Operation, Poll, Settle } from "../entry.ts";
import { Epochs, whenInEffect } from "../real_time.ts";
import type { Rule } from "../violation.ts";

export interface Mutation {
  readonly rule: Rule;
  readonly plant: (history: readonly Entry[], random: Random) => Entry[] | null;
}

type OfKind<Kind extends Entry["kind"]> = Extract<Entry, { readonly kind: Kind }>;

/** Picks a matching entry of a kind; `null` if there is none. */
function pick<Kind extends Entry["kind"]>(
  history: readonly Entry[],
  random: Random,
  kind: Kind,
  fits: (entry: OfKind<Kind>) => boolean = () => true,
): OfKind<Kind> | null {
  const found = history.filter((entry): entry is OfKind<Kind> => entry.kind === kind).filter(fits);
  return found.length === 0 ? null : random.pick(found);
}

const replace = (history: readonly Entry[], old: Entry, ...by: Entry[]): Entry[] =>
  history.flatMap((entry) => entry === old ? by : [entry]);

/** A mutation that replaces one entry. */
function change<Kind extends Entry["kind"]>(
  rule: Rule,
  kind: Kind,
  spoil: (entry: OfKind<Kind>, history: readonly Entry[]) => Entry[] | null,
): Mutation {
  return {
    rule,
    plant: (history, random) => {
      const entry = pick(history, random, kind, (entry) => spoil(entry, history) !== null);
      return entry && replace(history, entry, ...spoil(entry, history)!);
    },
  };
}

const appendOf = (history: readonly Entry[], { value }: { readonly value: string }) =>
  history.find((entry) => entry.kind === "append" && entry.value === value) as OfKind<"append">;

/** A mutation that swaps two log records that satisfy `fits`. */
const swap = (rule: Rule, fits: (first: OfKind<"append">, last: OfKind<"append">) => boolean) => (
  {
    rule,
    plant: (history, random) => {
      const isFirst = (record: FinalRecord) => partner(record) !== undefined;
      const partner = (first: FinalRecord) =>
        history.find((last): last is FinalRecord =>
          last.kind === "record" && last.object === first.object && last.shard === first.shard &&
          last.offset > first.offset && fits(appendOf(history, first), appendOf(history, last))
        );
      const first = pick(history, random, "record", isFirst);
      if (first === null) return null;
      const last = partner(first)!;
      const swapped = replace(history, first, { ...first, value: last.value });
      return replace(swapped, last, { ...last, value: first.value });
    },
  } satisfies Mutation
);

const isCalm = (history: readonly Entry[], invokedMs: number, completedMs: number): boolean =>
  new Epochs(history.flatMap((entry) => {
    if (entry.kind === "reposition") return whenInEffect(entry);
    if (entry.kind !== "leadership") return [];
    return { invokedMs: entry.assignedMs, completedMs: entry.openedMs };
  })).of({ invokedMs, completedMs }) !== null;

/** Builds a poll that redelivers a record right after `call`. */
function again(
  history: readonly Entry[],
  call: Poll | Settle,
  offset: number,
  attempt: number,
): Poll | null {
  const { object, shard, group, client, invokedMs } = call;
  const startMs = call.completedMs + 0.001;
  const completedMs = startMs + 0.001;
  if (!isCalm(history, invokedMs, completedMs)) return null;
  const times = { invokedMs: startMs, completedMs, outcome: "ok" } as const;
  return { ...times, kind: "poll", client, object, shard, group, claims: [{ offset, attempt }] };
}

const isNacked = (history: readonly Entry[], offset: number): boolean =>
  history.some((entry) =>
    entry.kind === "settle" && entry.how !== "ack" && entry.offset === offset
  );

const lastMs = (history: readonly Entry[]): number =>
  history.reduce((last, entry) => Math.max(last, (entry as Operation).completedMs ?? 0), 0);

/** Moves `call` to after every other call in the history. */
const after = <Call extends Operation>(history: readonly Entry[], call: Call): Call => ({
  ...call,
  outcome: "ok",
  invokedMs: lastMs(history) + 1,
  completedMs: lastMs(history) + 2,
});

export const MUTATIONS: Readonly<Record<string, Mutation>> = {
  "a lost acknowledged record": change("R1", "record", (record, history) => {
    const { outcome, offset } = appendOf(history, record);
    return record.object !== "short" && outcome === "ok" && offset !== undefined ? [] : null;
  }),
  "a record duplicated at the end of the log": change("R2", "record", (record) => {
    return [record, { ...record, offset: 1_000_000 }];
  }),
  "a read that disagrees with the log": change("R3", "read", (read) => {
    const [first, ...others] = read.records;
    if (first === undefined) return null;
    return [read, { ...read, records: [{ ...first, value: "other" }, ...others] }];
  }),
  "an acknowledged record stored after a later one": swap("R4", (first, last) => {
    return first.outcome === "ok" && first.completedMs < last.invokedMs;
  }),
  "a record that no client appended": change("R5", "append", (append, history) => {
    const isRead = history.some((entry) => entry.kind === "record" && entry.value === append.value);
    return isRead ? [] : null;
  }),
  "a refused record in the log": change("R6", "append", (append, history) => {
    const isRead = history.some((entry) => entry.kind === "record" && entry.value === append.value);
    return isRead ? [{ ...append, outcome: "fail" }] : null;
  }),
  "a stale read of an overwritten value": change("R7", "put", (put, history) => {
    const isReplaced = history.some((entry) =>
      entry.kind === "put" && entry.object === put.object && entry.key === put.key &&
      entry.outcome === "ok" && put.outcome === "ok" && entry.invokedMs > put.completedMs
    );
    return isReplaced ? [put, after(history, { ...put, kind: "get" })] : null;
  }),
  "a state with the wrong version": change("R8", "state", (state) => {
    if (state.version === null || state.object === "short") return null;
    return [{ ...state, version: state.version + 1 }];
  }),
  "reordered records of one producer": swap("R9", (first, last) => {
    return first.sequence !== undefined && last.sequence !== undefined &&
      first.client === last.client;
  }),
  "a gap in the offsets": change("R10", "record", () => []),
  "a duplicate delivery": change("R11", "handed", (handed) => [handed, handed]),
  "a lost counter addition": change("counter", "add", (add, history) => {
    return add.outcome === "ok" ? [add, after(history, { ...add, kind: "count", sum: 0 })] : null;
  }),
  "a record claimed by two consumers": change("Q1", "poll", (poll, history) => {
    const claim = poll.claims.find(({ offset }) => !isNacked(history, offset));
    const next = claim && again(history, poll, claim.offset, claim.attempt! + 1);
    return next ? [poll, next] : null;
  }),
  "a poll answered by a non-leader": change("Q2", "poll", (poll) => {
    return poll.claims.length > 0 ? [{ ...poll, broker: "nobody" }] : null;
  }),
  "a redelivery with the same attempt number": change("Q3", "poll", (poll, history) => {
    const [claim] = poll.claims;
    const next = claim && again(history, poll, claim.offset, claim.attempt!);
    return next ? [poll, next] : null;
  }),
  "a redelivery after an ack": change("Q4", "settle", (settle, history) => {
    if (settle.how !== "ack" || settle.outcome !== "ok") return null;
    const next = again(history, settle, settle.offset, 9);
    return next && [settle, next];
  }),
  "records that were never delivered": {
    rule: "Q5",
    plant: (history) => history.filter(({ kind }) => kind !== "poll"),
  },
  "a dead letter that is listed twice": change("Q6", "dead letters", (list) => {
    return list.offsets.length > 0
      ? [{ ...list, offsets: [...list.offsets, ...list.offsets] }]
      : null;
  }),
  "a cursor that moved backwards": change("Q7", "describe", (describe, history) => {
    const high = after(history, { ...describe, cursor: 2 });
    return [describe, high, after([high], { ...describe, cursor: 1 })];
  }),
};
