// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "../../../../testing.ts";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type TestBrokerOptions = Named<now.TestBrokerOptions, { catalog?: string;
  settings?: { [key: string]: string } }>;
export type AcceptsTestBrokerOptions = Kept<TestBrokerOptions, now.TestBrokerOptions>;
export type TestBroker = Named<now.TestBroker, { [Symbol.asyncDispose]: () => PromiseLike<void>;
  admin: import("@felix/client/admin").AdminClient; client: import("@felix/client").FelixClient;
  env: { FELIX_DEV_FILE: string }; options: import("@felix/client").ConnectOptions;
  stop: () => Promise<void> }>;
export type TestBrokerError = Kept<now.TestBrokerError, { code: "broker_not_started";
  name: "TestBrokerError" }>;
type ModuleValues = Kept<typeof now, {
  startFelix: (__0?: TestBrokerOptions) => Promise<TestBroker>;
  TestBrokerError: (new (message?: string) => now.TestBrokerError) & (new (message?: string,
    options?: ErrorOptions) => now.TestBrokerError);
}>;
