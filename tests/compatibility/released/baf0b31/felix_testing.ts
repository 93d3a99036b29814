// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "../../../../testing.ts";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type TestBrokerOptions = Named<now.TestBrokerOptions, { catalog?: string;
  settings?: Readonly<Record<string, string>> }>;
export type TestBroker = Named<now.TestBroker, AsyncDisposable & {
  client: import("@felix/client").FelixClient; admin: import("@felix/client/admin").AdminClient;
  options: import("@felix/client").ConnectOptions; env: { FELIX_DEV_FILE: string };
  stop: () => Promise<void> }>;
export type TestBrokerError = Kept<now.TestBrokerError, Error & { name: string; code: string }>;
type ModuleValues = Kept<typeof now, {
  TestBrokerError: object;
  startFelix: (argument0?: TestBrokerOptions) => Promise<TestBroker>;
}>;
