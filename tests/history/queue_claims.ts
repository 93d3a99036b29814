// Checks claims (spec/cluster-tests.md §4.8): a record has one consumer at a time (Q1), every
// delivery is counted (Q3), and none follows its ack (Q4). Leader changes and repositions reset
// claims, so each rule applies only within a period between them (an epoch).

import type { Settle } from "./entry.ts";
import { type Delivery, type Group, pollOf } from "./groups.ts";
import { Epochs, groupBy, inversions, whenInEffect } from "./real_time.ts";
import { pieceOf, type Violation } from "./violation.ts";

/**
 * Checks Q1: a record is held by one consumer at a time. Polls that overlap in time conflict only
 * if they deliver the record with the same attempt number.
 */
export function* sharedClaims(group: Group): Generator<Violation> {
  const { name, settings, epochs } = group;
  const releases = groupBy(
    group.settles.filter(({ how, outcome }) => how !== "ack" && outcome !== "fail"),
    ({ offset }) => offset,
  );
  for (const [offset, deliveries] of group.deliveries) {
    // Split time at each nack or extension of this record's claim, including those with an unknown
    // outcome. A claim is exclusive only within one such period.
    const held = new Epochs((releases.get(offset) ?? []).map(whenInEffect));
    for (let at = 1; at < deliveries.length; at++) {
      const [first, second] = [deliveries[at - 1]!, deliveries[at]!];
      const isLater = first.completedMs < second.invokedMs;
      if (!isLater || second.completedMs >= first.invokedMs + settings.visibilityMs) continue;
      if (!held.joins(first, second) || !epochs.joins(first, second)) continue;
      const what = `${offset} of ${name} went to ${second.poll.client} while ` +
        `${first.poll.client} had it`;
      yield { rule: "Q1", what, piece: [settings, pollOf(first), pollOf(second)] };
    }
    for (const same of sameAttempts(deliveries, group)) {
      const [first, second] = same;
      if (first.completedMs < second.invokedMs) continue;
      const what = `${offset} of ${name} went to ${first.poll.client} and ${second.poll.client} ` +
        `at once, both times as delivery ${first.attempt}`;
      yield { rule: "Q1", what, piece: [settings, pollOf(first), pollOf(second)] };
    }
  }
}

/**
 * Yields pairs of deliveries with the same attempt number and no leader change, seek or dead-letter
 * retry in between.
 */
function* sameAttempts(
  deliveries: readonly Delivery[],
  { epochs }: Group,
): Generator<readonly [Delivery, Delivery]> {
  if (deliveries.length < 2) return;
  const seen = new Map<string, Delivery>();
  for (const delivery of deliveries) {
    const epoch = epochs.of(delivery);
    if (epoch === null || delivery.attempt === undefined) continue;
    const key = `${epoch} ${delivery.attempt}`;
    const before = seen.get(key);
    if (before === undefined) seen.set(key, delivery);
    else yield [before, delivery];
  }
}

/** Q3: every delivery is counted. */
export function* miscountedDeliveries(group: Group): Generator<Violation> {
  const { name, settings, epochs } = group;
  const firstLostMs = group.polls.filter(({ outcome }) => outcome === "unknown")
    .reduce((least, { invokedMs }) => Math.min(least, invokedMs), Infinity);
  for (const [offset, deliveries] of group.deliveries) {
    const [first] = deliveries;
    const isFirstEver = first?.attempt !== undefined && epochs.of(first) === 0 &&
      deliveries.every(({ attempt = 0 }) => attempt >= first.attempt!);
    // Report a first delivery with an attempt above 1, unless an earlier poll whose response was
    // lost may account for the unseen deliveries.
    if (isFirstEver && first.attempt! > 1 && firstLostMs > first.completedMs) {
      const what = `${offset} of ${name} came first as delivery ${first.attempt}`;
      yield { rule: "Q3", what, piece: [settings, pollOf(first)] };
    }
    for (const [before, after] of sameAttempts(deliveries, group)) {
      if (before.completedMs >= after.invokedMs) continue;
      const what = `${offset} of ${name} came twice as delivery ${before.attempt}`;
      yield { rule: "Q3", what, piece: [settings, pollOf(before), pollOf(after)] };
    }
    if (deliveries.length < 2) continue;
    const counted = deliveries.filter(({ attempt }) => attempt !== undefined)
      .sort((a, b) => a.attempt! - b.attempt! || a.invokedMs - b.invokedMs);
    for (const [epoch, same] of groupBy(counted, (delivery) => epochs.of(delivery))) {
      if (epoch === null) continue;
      for (const [lower, higher] of inversions(same)) {
        const what = `${offset} of ${name} came as delivery ${higher.attempt} and later as ` +
          `${lower.attempt}`;
        yield { rule: "Q3", what, piece: [settings, pollOf(higher), pollOf(lower)] };
      }
    }
  }
}

/** Q4: an acknowledged record is not redelivered. */
export function* returnedRecords(group: Group): Generator<Violation> {
  const { name, settings, deliveries, epochs } = group;
  /** The first acknowledgement of each record in each period between claim resets. */
  const acks = new Map<string, Settle>();
  for (const settle of group.settles) {
    if (settle.how !== "ack" || settle.outcome !== "ok") continue;
    const key = `${epochs.of(settle)} ${settle.offset}`;
    const before = acks.get(key);
    if (before === undefined || settle.completedMs < before.completedMs) acks.set(key, settle);
  }
  for (const [offset, ofRecord] of deliveries) {
    for (const delivery of ofRecord) {
      const epoch = epochs.of(delivery);
      const ack = epoch === null ? undefined : acks.get(`${epoch} ${offset}`);
      if (ack === undefined || ack.completedMs >= delivery.invokedMs) continue;
      const what = `${offset} of ${name} came to ${delivery.poll.client} after ${ack.client} had ` +
        "acknowledged it";
      yield { rule: "Q4", what, piece: pieceOf(settings, ack, pollOf(delivery)) };
    }
  }
}

/**
 * Q8: delivery is in order. Applies only with one consumer and no nack, new leader or lost poll.
 */
export function* disorderedDeliveries(group: Group): Generator<Violation> {
  const { name, settings, polls, settles, epochs, deliveries } = group;
  const isCalm = new Set(polls.map(({ client }) => client)).size === 1 &&
    polls.every((poll) => poll.outcome === "ok" && epochs.of(poll) === epochs.of(polls[0]!)) &&
    settles.every(({ how, outcome }) => how === "ack" && outcome === "ok") &&
    [...deliveries.values()].every(({ length }) => length === 1);
  if (!isCalm) return;
  let last: Delivery | null = null;
  const inOrder = [...deliveries.values()].map(([delivery]) => delivery!);
  for (const delivery of inOrder) {
    if (last !== null && delivery.offset < last.offset) {
      const what = `${delivery.offset} of ${name} was delivered after ${last.offset}`;
      const piece = delivery.poll === last.poll
        ? [pollOf(last, delivery)]
        : [pollOf(last), pollOf(delivery)];
      yield { rule: "Q8", what, piece: [settings, ...piece] };
    }
    last = delivery;
  }
}
