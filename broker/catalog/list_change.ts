// Helpers that add and remove a catalog's streams and caches, and record what was refused.

import { StorageError } from "@felix/storage";
import { isUnreadable } from "@felix/storage/internal";
import { CoreError } from "../core/mod.ts";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";
import { identityOf } from "./shard_keys.ts";

export interface RefusedChange {
  readonly name: string;
  readonly error: string;
  /** Whether a storage error caused the refusal, so that a later retry may succeed. */
  readonly isTransient?: boolean;
}

/** The streams and caches that a catalog update has added, removed and refused so far. */
export interface Change {
  readonly added: string[];
  readonly removed: string[];
  readonly refused: RefusedChange[];
}

/** The entries of `known` that are not listed, or that were deleted and recreated. */
export function unlisted<T extends { readonly definition: StreamDefinition | CacheDefinition }>(
  known: Iterable<T>,
  listed: readonly (StreamDefinition | CacheDefinition)[],
  deleted: readonly (StreamDefinition | CacheDefinition)[] = [],
): T[] {
  const remaining = new Set(listed.map(identityOf));
  for (const definition of deleted) remaining.delete(identityOf(definition));
  return [...known].filter(({ definition }) => !remaining.has(identityOf(definition)));
}

/** Runs `add` and returns whether it succeeded. A refusal is recorded in `change`. */
export function register(
  name: string,
  known: boolean,
  change: Change,
  add: () => unknown,
): boolean {
  try {
    add();
    if (!known) change.added.push(name);
    return true;
  } catch (error) {
    if (!(error instanceof CoreError) || error.code === "invariant_violated") throw error;
    change.refused.push({ name, error: error.message });
    return false;
  }
}

/** Awaits `opening`; `null` if the log is unreadable, which makes only its shard unavailable. */
export async function unlessDamaged<Opened>(
  opening: Promise<Opened>,
  name: string,
  { refused }: Change,
): Promise<Opened | null> {
  try {
    return await opening;
  } catch (error) {
    if (!(error instanceof StorageError && isUnreadable(error))) throw error;
    refused.push({ name, error: error.message });
    return null;
  }
}

export function streamName(definition: StreamDefinition): string {
  return `stream ${definition.tenant}/${definition.namespace}/${definition.stream}`;
}

export function cacheName(definition: CacheDefinition): string {
  return `cache ${definition.tenant}/${definition.namespace}/${definition.cache}`;
}
