// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/keyv";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type KeyvStore = Named<now.KeyvStore, { opts: object; namespace?: string | undefined;
  get: <Value>(key: string) => Promise<Value | undefined>;
  set: (key: string, value: string, ttlMs?: number) => Promise<void>;
  delete: (key: string) => Promise<boolean>; clear: () => Promise<void>;
  iterator?: <Value>(namespace?: string) => AsyncGenerator<(string | Awaited<Value> | undefined)[],
  void>; on: () => KeyvStore }>;
type ModuleValues = Kept<typeof now, {
  keyvStore: (cache: any, options?: { timeoutMs?: number }) => KeyvStore;
}>;
