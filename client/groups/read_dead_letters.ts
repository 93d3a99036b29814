// The dead letters of one shard, a page at a time (spec/client.md §11.1).

import { fromJson, fromUtf8 } from "../internal/bytes.ts";
import { UnsupportedError } from "../errors/classes.ts";
import type { CallOptions } from "../types.ts";
import type { DeadLetter } from "./claim_types.ts";
import { askGroup } from "./group_requests.ts";
import type { GroupScope } from "./group_scope.ts";
import type { Groups } from "./groups.ts";

/** Reads the offsets of a shard's dead letters, ascending. */
export async function deadOffsets(
  groups: Groups,
  scope: GroupScope,
  shard: number,
  options: CallOptions,
): Promise<bigint[]> {
  const pages: (readonly bigint[])[] = [];
  for (let from = 0n;;) {
    const { answer: { offsets, next } } = await askGroup(groups.context, scope, shard, {
      operation: "group.deadLetters",
      feature: "groupDeadLetters",
      answer: "group_dead_letter_list",
      effect: "read",
      message: (fields, request_id) => ({
        type: "group_dead_letters",
        ...fields,
        request_id,
        offsets_from: from,
      }),
    }, options);
    pages.push(offsets);
    if (next === undefined || next <= from) return pages.flat();
    from = next;
  }
}

/** Reads the dead letters of a shard. @throws {UnsupportedError} the broker returns only offsets */
export async function* readDeadLetters(
  groups: Groups,
  scope: GroupScope,
  shard: number,
  options: CallOptions,
): AsyncGenerator<DeadLetter> {
  const operation = "group.readDeadLetters";
  for (let from = 0n;;) {
    groups.checkOpen(operation);
    const { answer: { records }, broker } = await askGroup(groups.context, scope, shard, {
      operation,
      feature: "groupDeadLetters",
      answer: "group_dead_letter_list",
      effect: "read",
      message: (fields, request_id) => ({
        type: "group_dead_letters",
        ...fields,
        request_id,
        records_from: from,
      }),
    }, options);
    if (records === undefined) {
      const message = `${broker} returns only the offsets of dead letters`;
      throw new UnsupportedError({ message, operation, broker, feature: "deadLetterRecords" });
    }
    if (records.length === 0) return;
    for (const record of records) {
      yield {
        shard,
        ...record,
        reason: record.reason || null,
        text: () => fromUtf8(record.payload),
        json: <T>() => fromJson(record.payload) as T,
      };
      from = record.offset + 1n;
    }
  }
}
