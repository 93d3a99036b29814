// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/keyv";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type KeyvStore = Named<now.KeyvStore, { clear: () => Promise<void>;
  delete: (key: string) => Promise<boolean>;
  get: <Value>(key: string) => Promise<Value | undefined>;
  iterator?: <Value>(namespace?: string) =>
  AsyncGenerator<Array<Awaited<Value> | string | undefined>, void, DeclaredAny>;
  namespace?: string | undefined; on: () => KeyvStore; opts: object;
  set: (key: string, value: string, ttlMs?: number) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  keyvStore: (cache: import("@felix/client").CacheHandle, options?: {
    timeoutMs?: number }) => KeyvStore;
}>;
