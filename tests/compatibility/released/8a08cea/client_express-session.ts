// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/express-session";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type SessionStoreOptions = Named<now.SessionStoreOptions, { prefix?: string;
  ttlMs?: number }>;
export type AcceptsSessionStoreOptions = Kept<SessionStoreOptions, now.SessionStoreOptions>;
type ModuleValues = Kept<typeof now, {
  sessionStore: <Store extends object>(session: {
    Store: new () => Store }, cache: import("@felix/client").CacheHandle,
    options?: SessionStoreOptions) => Store;
}>;
