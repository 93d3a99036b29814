// What applying a list does to a catalog, and what it says of it.

import { StorageError } from "@felix/storage";
import { CoreError } from "../core/mod.ts";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";
import { identityOf } from "./shard_keys.ts";

/** What was refused, and why. */
export interface RefusedChange {
  readonly name: string;
  readonly error: string;
  /** The disk was the cause, so the same definition may be accepted later. */
  readonly isTransient?: boolean;
}

/** What has been done so far of a list. */
export interface Change {
  readonly added: string[];
  readonly removed: string[];
  readonly refused: RefusedChange[];
}

/** Those of `known` that are not listed, or were deleted and are listed anew. */
export function beside<T extends { readonly definition: StreamDefinition | CacheDefinition }>(
  known: Iterable<T>,
  listed: readonly (StreamDefinition | CacheDefinition)[],
  deleted: readonly (StreamDefinition | CacheDefinition)[] = [],
): T[] {
  const kept = new Set(listed.map(identityOf));
  for (const definition of deleted) kept.delete(identityOf(definition));
  return [...known].filter(({ definition }) => !kept.has(identityOf(definition)));
}

/** Whether `add` took what it was given; what it refused is noted. */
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

/** What `opening` gives, or `null` for a damaged log: then its shard alone is not served. */
export async function unlessDamaged<Opened>(
  opening: Promise<Opened>,
  name: string,
  { refused }: Change,
): Promise<Opened | null> {
  try {
    return await opening;
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== "corruption") throw error;
    refused.push({ name, error: error.message });
    return null;
  }
}

/** What a stream is called in messages. */
export function streamName(definition: StreamDefinition): string {
  return `stream ${definition.tenant}/${definition.namespace}/${definition.stream}`;
}

/** The same of a cache. */
export function cacheName(definition: CacheDefinition): string {
  return `cache ${definition.tenant}/${definition.namespace}/${definition.cache}`;
}
