// Indexes a history's consumer groups for the queue rules: deliveries, settlements, and the leader
// changes and repositions that reset claims.

import type {
  Append,
  Claim,
  DeadLetters,
  Describe,
  FinalRecord,
  GroupCall,
  GroupSettings,
  History,
  Leadership,
  Operation,
  Poll,
  Reposition,
  Settle,
} from "./entry.ts";
import { Epochs, groupBy, type Interval, whenInEffect } from "./real_time.ts";

/** A record delivered to a consumer. */
export interface Delivery extends Interval {
  readonly offset: number;
  readonly attempt: number | undefined;
  readonly claim: Claim;
  readonly poll: Poll;
}

/** One group on one shard. */
export interface Group {
  readonly name: string;
  readonly settings: GroupSettings;
  readonly polls: readonly Poll[];
  readonly settles: readonly Settle[];
  readonly describes: readonly Describe[];
  readonly deadLetters: readonly DeadLetters[];
  readonly repositions: readonly Reposition[];
  /** The shard's leaders over time, sorted by generation. */
  readonly leaderships: readonly Leadership[];
  /** Deliveries by offset, sorted by start time. */
  readonly deliveries: ReadonlyMap<number, readonly Delivery[]>;
  /** The periods between leader changes, seeks and dead-letter retries, which all reset claims. */
  readonly epochs: Epochs;
  /** The final log, by offset. */
  readonly records: readonly FinalRecord[];
  /** For each record value, the call that appended it. */
  readonly writers: ReadonlyMap<string, Append>;
}

type GroupOperation = Extract<Operation, GroupCall>;

const isOfGroup = (entry: History[number]): entry is GroupOperation | GroupSettings =>
  "group" in entry;

/** A copy of the poll that delivered `first`, with only the given deliveries as its claims. */
export function pollOf(first: Delivery, ...others: Delivery[]): Poll {
  return { ...first.poll, claims: [first, ...others].map(({ claim }) => claim) };
}

/** Indexes the groups of `history`; those without settings are not checked. */
export function groupsOf(history: History, writers: Group["writers"]): Group[] {
  const shardOf = ({ object, shard }: { readonly object: string; readonly shard: number }) =>
    `${object}/${shard}`;
  const calls = groupBy(history.filter(isOfGroup), (call) => `${call.group} of ${shardOf(call)}`);
  if (calls.size === 0) return [];
  const leaderships = groupBy(history.filter((entry) => entry.kind === "leadership"), shardOf);
  const records = groupBy(history.filter((entry) => entry.kind === "record"), shardOf);
  return [...calls].flatMap(([name, entries]) => {
    const settings = entries.find((entry) => entry.kind === "group");
    if (settings === undefined) return [];
    const shard = shardOf(settings);
    return {
      ...arrange(entries, leaderships.get(shard) ?? []),
      name,
      settings,
      records: (records.get(shard) ?? []).sort((a, b) => a.offset - b.offset),
      writers,
    };
  });
}

function arrange(
  entries: readonly (GroupOperation | GroupSettings)[],
  leaderships: readonly Leadership[],
): Omit<Group, "name" | "settings" | "records" | "writers"> {
  const polls = entries.filter((entry) => entry.kind === "poll");
  const repositions = entries.filter((entry) => entry.kind === "reposition")
    .filter(({ outcome }) => outcome !== "fail");
  const deliveries = polls.filter(({ outcome }) => outcome === "ok").flatMap((poll) =>
    poll.claims.map((claim): Delivery => {
      const { offset, attempt } = claim;
      const { invokedMs, completedMs } = poll;
      return { offset, attempt, claim, poll, invokedMs, completedMs };
    })
  ).sort((a, b) => a.invokedMs - b.invokedMs);
  const elections = leaderships.map(({ assignedMs, openedMs }): Interval => (
    { invokedMs: assignedMs, completedMs: openedMs }
  ));
  return {
    polls,
    settles: entries.filter((entry) => entry.kind === "settle"),
    describes: entries.filter((entry) => entry.kind === "describe")
      .filter(({ outcome }) => outcome === "ok"),
    deadLetters: entries.filter((entry) => entry.kind === "dead letters")
      .filter(({ outcome }) => outcome === "ok"),
    repositions,
    leaderships: leaderships.toSorted((a, b) => a.generation - b.generation),
    deliveries: groupBy(deliveries, ({ offset }) => offset),
    epochs: new Epochs([...elections, ...repositions.map(whenInEffect)]),
  };
}
