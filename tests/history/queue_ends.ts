// Checks that records finish (spec/cluster-tests.md §4.8): delivered and acknowledged (Q5), or
// dead-lettered after their last attempt (Q6). The cursor passes only finished records (Q7). A poll
// whose response was lost may have delivered any record.

import type { DeadLetters, Describe, FinalRecord, Settle } from "./entry.ts";
import { type Delivery, type Group, pollOf } from "./groups.ts";
import { countBelow, groupBy, inversions } from "./real_time.ts";
import { pieceOf, type Violation } from "./violation.ts";

/** The delivery with the highest attempt number. */
function lastAttempt(deliveries: readonly Delivery[]): Delivery | null {
  let last: Delivery | null = null;
  for (const delivery of deliveries) {
    if (last === null || (delivery.attempt ?? 0) > (last.attempt ?? 0)) last = delivery;
  }
  return last;
}

const isExhausted = (delivery: Delivery | null, { settings }: Group): boolean =>
  settings.maxAttempts !== null && (delivery?.attempt ?? 0) >= settings.maxAttempts;

/** For each record, its earliest ack, leaving out those that are known to have failed. */
function acknowledgements({ settles }: Group): Map<number, Settle> {
  const acks = new Map<number, Settle>();
  for (const settle of settles) {
    if (settle.how !== "ack" || settle.outcome === "fail") continue;
    const before = acks.get(settle.offset);
    if (before === undefined || settle.invokedMs < before.invokedMs) {
      acks.set(settle.offset, settle);
    }
  }
  return acks;
}

/** Finds unfinished records: Q5, and the part of Q6 about missing dead letters. */
export function* unfinishedRecords(group: Group): Generator<Violation> {
  const { name, settings, deliveries, records, writers } = group;
  if (!settings.drained) return;
  const acks = acknowledgements(group);
  const list = group.deadLetters.at(-1);
  if (list === undefined && settings.maxAttempts !== null) return;
  const listed = new Set(list?.offsets);
  for (const record of records) {
    const { offset, value } = record;
    const append = writers.get(value);
    // Check only acknowledged appends: one with an unknown outcome may have landed after the last
    // poll.
    if (offset < settings.start || append?.outcome !== "ok" || listed.has(offset)) continue;
    const ofRecord = (deliveries.get(offset) ?? []).filter(({ claim }) =>
      (claim.value ?? value) === value
    );
    const last = lastAttempt(ofRecord);
    if (last !== null && acks.has(offset)) continue;
    const piece = pieceOf(settings, append, record, list && { ...list, offsets: [] });
    if (last === null) {
      const what = `${value} at ${offset} of ${name} was never delivered`;
      yield { rule: "Q5", what, piece };
    } else if (isExhausted(last, group)) {
      const what = `${offset} of ${name} failed ${last.attempt} times and is no dead letter`;
      yield { rule: "Q6", what, piece: [...piece, pollOf(last)] };
    } else {
      const what = `${value} at ${offset} of ${name} was delivered and never acknowledged`;
      yield { rule: "Q5", what, piece: [...piece, pollOf(last)] };
    }
  }
}

/** Checks Q6 for listed dead letters: each must be justified, listed once and not redelivered. */
export function* wrongDeadLetters(group: Group): Generator<Violation> {
  const { name, settings, deadLetters, deliveries, epochs, polls } = group;
  const isAllSeen = polls.every(({ outcome }) => outcome !== "unknown");
  const checked = new Set<number>();
  const listedIn = new Map<string, DeadLetters>();
  for (const list of deadLetters.toSorted((a, b) => a.completedMs - b.completedMs)) {
    const once = new Set<number>();
    for (const offset of list.offsets) {
      const [listed, what] = [{ ...list, offsets: [offset] }, `${offset} of ${name}`];
      if (once.has(offset)) {
        const twice = { ...list, offsets: [offset, offset] };
        yield { rule: "Q6", what: `${what} is a dead letter twice`, piece: [settings, twice] };
      }
      once.add(offset);
      const key = `${epochs.of(list)} ${offset}`;
      if (!listedIn.has(key)) listedIn.set(key, listed);
      if (checked.has(offset)) continue;
      checked.add(offset);
      const last = lastAttempt(deliveries.get(offset) ?? []);
      if (!isAllSeen || isExhausted(last, group) || last && last.attempt === undefined) continue;
      const why = `is a dead letter after ${last?.attempt ?? 0} deliveries`;
      const piece = pieceOf(settings, last && pollOf(last), listed);
      yield { rule: "Q6", what: `${what} ${why}`, piece };
    }
  }
  for (const [offset, ofRecord] of listedIn.size === 0 ? [] : deliveries) {
    for (const delivery of ofRecord) {
      const epoch = epochs.of(delivery);
      const list = epoch === null ? undefined : listedIn.get(`${epoch} ${offset}`);
      if (list === undefined || list.completedMs >= delivery.invokedMs) continue;
      const what = `${offset} of ${name} was delivered when it was a dead letter`;
      yield { rule: "Q6", what, piece: [settings, list, pollOf(delivery)] };
    }
  }
}

/** Q7: the cursor never decreases or passes an unfinished record. */
export function* wrongCursors(group: Group): Generator<Violation> {
  const { name, settings, describes, epochs, repositions } = group;
  const rising = describes.toSorted((a, b) => a.cursor - b.cursor || a.invokedMs - b.invokedMs);
  for (const [epoch, same] of groupBy(rising, (describe) => epochs.of(describe))) {
    if (epoch === null) continue;
    for (const [late, early] of inversions(same)) {
      const what = `the cursor of ${name} fell from ${early.cursor} to ${late.cursor}`;
      yield { rule: "Q7", what, piece: [settings, early, late] };
    }
  }
  const movedMs = repositions.reduce((least, each) => Math.min(least, each.invokedMs), Infinity);
  yield* passedRecords(group, describes.filter(({ completedMs }) => completedMs < movedMs));
}

/** A record, and the earliest time at which its consumer group may have finished it. */
interface End {
  readonly record: FinalRecord;
  readonly atMs: number;
}

function* passedRecords(group: Group, describes: readonly Describe[]): Generator<Violation> {
  if (describes.length === 0) return;
  const { name, settings, records } = group;
  const offsets = records.map(({ offset }) => offset);
  /** Element i is whichever of the log's first i + 1 records was finished last. */
  const latest: End[] = [];
  for (const end of endsOf(group)) {
    const before = latest.at(-1);
    latest.push(before === undefined || end.atMs > before.atMs ? end : before);
  }
  for (const describe of describes) {
    const end = latest[countBelow(offsets, describe.cursor) - 1];
    if (end === undefined || end.atMs <= describe.completedMs) continue;
    const what = `the cursor of ${name} was ${describe.cursor} before ${end.record.offset} was ` +
      "finished";
    yield { rule: "Q7", what, piece: [settings, end.record, describe] };
  }
}

function endsOf(group: Group): End[] {
  const { settings, polls, deliveries, records } = group;
  const acks = acknowledgements(group);
  const lostMs = settings.maxAttempts === null ? Infinity : polls
    .filter(({ outcome }) => outcome === "unknown")
    .reduce((least, { invokedMs }) => Math.min(least, invokedMs), Infinity);
  return records.map((record) => {
    const last = lastAttempt(deliveries.get(record.offset) ?? []);
    const deadMs = last !== null && isExhausted(last, group) ? last.invokedMs : Infinity;
    const ackMs = acks.get(record.offset)?.invokedMs ?? Infinity;
    const atMs = record.offset < settings.start ? -Infinity : Math.min(ackMs, deadMs, lostMs);
    return { record, atMs };
  });
}
