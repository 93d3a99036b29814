// Which records a consumer group receives, and in what order (spec/semantics.md §8.13). These
// settings have a journal entry of their own, so that they do not make the stream a job queue.

import { decodeJson, encodeJson } from "./job_format.ts";

/** The version of the entry's JSON. */
const VERSION = 1;

export interface DeliverySettings {
  /** Whether the records of one subject are delivered one at a time, in order. */
  readonly ordered: boolean;
  /** Valid subject filters, sorted and without duplicates. Empty: every record is delivered. */
  readonly subjects: readonly string[];
}

/** Settings to require or to change; an absent one is left as it is. */
export interface DeliveryChange {
  readonly ordered?: boolean | undefined;
  readonly subjects?: readonly string[] | undefined;
}

export const DEFAULT_DELIVERY: DeliverySettings = { ordered: false, subjects: [] };

export function changedDelivery(
  settings: DeliverySettings,
  { ordered = settings.ordered, subjects = settings.subjects }: DeliveryChange,
): DeliverySettings {
  return { ordered, subjects: [...new Set(subjects)].sort() };
}

export function isSameDelivery(one: DeliverySettings, other: DeliverySettings): boolean {
  return one.ordered === other.ordered && one.subjects.length === other.subjects.length &&
    one.subjects.every((filter, at) => filter === other.subjects[at]);
}

export function encodeDelivery({ ordered, subjects }: DeliverySettings): Uint8Array {
  return encodeJson({ version: VERSION, ordered, subjects });
}

/** Decodes an entry. @throws {SyntaxError} it is malformed or has another version */
export function decodeDelivery(value: Uint8Array): DeliverySettings {
  const entry = decodeJson<DeliverySettings & { readonly version: number } | null>(value);
  if (entry?.version !== VERSION) throw new SyntaxError("unknown version of a group's settings");
  return { ordered: entry.ordered, subjects: entry.subjects };
}
