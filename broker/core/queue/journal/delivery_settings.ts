// Which records a consumer group receives, and in what order (spec/semantics.md §8.13). These
// settings have a journal entry of their own, so that they do not make the stream a job queue.

import { decodeJson, encodeJson } from "./job_format.ts";

/** The versions of the entry's JSON. An entry has the lowest one that can express it. */
const VERSION = { bySubject: 1, wholeShard: 2 };

export interface DeliverySettings {
  /** Whether the records of one subject are delivered one at a time, in order. */
  readonly ordered: boolean;
  /** Set if the group is ordered, and treats all records of a shard like those of one subject. */
  readonly wholeShard?: true;
  /** Valid subject filters, sorted and without duplicates. Empty: every record is delivered. */
  readonly subjects: readonly string[];
}

/** Settings to require or to change; an absent one is left as it is. */
export interface DeliveryChange {
  readonly ordered?: boolean | undefined;
  readonly wholeShard?: boolean | undefined;
  readonly subjects?: readonly string[] | undefined;
}

export const DEFAULT_DELIVERY: DeliverySettings = { ordered: false, subjects: [] };

export function changedDelivery(
  settings: DeliverySettings,
  change: DeliveryChange,
): DeliverySettings {
  const ordered = change.ordered ?? settings.ordered;
  const wholeShard = ordered && (change.wholeShard ?? settings.wholeShard);
  const subjects = [...new Set(change.subjects ?? settings.subjects)].sort();
  return { ordered, subjects, ...wholeShard && { wholeShard } };
}

export function isSameDelivery(one: DeliverySettings, other: DeliverySettings): boolean {
  return one.ordered === other.ordered && one.wholeShard === other.wholeShard &&
    one.subjects.length === other.subjects.length &&
    one.subjects.every((filter, at) => filter === other.subjects[at]);
}

export function encodeDelivery({ ordered, subjects, wholeShard }: DeliverySettings): Uint8Array {
  const version = wholeShard ? VERSION.wholeShard : VERSION.bySubject;
  return encodeJson({ version, ordered, subjects, whole_shard: wholeShard });
}

/** Decodes an entry. @throws {SyntaxError} it is malformed or has another version */
export function decodeDelivery(value: Uint8Array): DeliverySettings {
  type Entry = DeliverySettings & { readonly version: number; readonly whole_shard?: true };
  const entry = decodeJson<Entry | null>(value);
  if (entry === null || !Object.values(VERSION).includes(entry.version)) {
    throw new SyntaxError("unknown version of a group's settings");
  }
  const { ordered, subjects, whole_shard: wholeShard } = entry;
  return { ordered, subjects, ...wholeShard && { wholeShard } };
}
