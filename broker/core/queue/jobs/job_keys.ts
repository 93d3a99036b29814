// Compares the key of a job with the one that a list or a cancel asks for (spec/jobs.md §4).

import { TrimmedError } from "@felix/storage";
import { keyIn } from "../journal/job_stamp.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { blockAt } from "../shared/record_pages.ts";

/** Whether a record's encoded key and headers have `key`. */
export function hasKey(block: Uint8Array | undefined, key: Uint8Array): boolean {
  const own = block && keyIn(block);
  return own?.length === key.length && own.every((byte, at) => byte === key[at]);
}

/** Whether the record at `offset` is still stored, and has `key`. @throws {StorageError} */
export async function hasKeyAt(
  { pages, shard }: GroupShard,
  offset: number,
  key: Uint8Array,
): Promise<boolean> {
  if (!pages.has(offset) || offset >= shard.tail) return false;
  try {
    return hasKey(blockAt(await pages.at(offset), offset), key);
  } catch (error) {
    if (error instanceof TrimmedError) return false;
    throw error;
  }
}
