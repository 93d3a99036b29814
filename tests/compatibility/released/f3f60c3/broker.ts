// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type InternalSettings = Named<now.InternalSettings,
  Without<import("@felix/service").Values<any>,
  "tls" | "leasePolicy" | "transport" | "cacheReadMode"> & { cacheReadMode?: "lease" | "round";
  tls: { cert: string; key: string; ca: string } | null; isLeaseStrict: boolean;
  partitionFile: string | null; dialBind: string | null }>;
