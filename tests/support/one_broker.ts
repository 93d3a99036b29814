// Runs several tests on one broker, since starting one costs more than most tests. Each test gets
// its own namespace, with the streams `events` and `passing` (never durable) and the cache
// `sessions`.

import { TENANT } from "../../broker/dev/state.ts";
import { IN_MEMORY } from "./permissions.ts";
import { DevBroker } from "./servers.ts";
import type { DevBrokerOptions } from "./servers.ts";

/** A test on a shared broker; `namespace` is reserved for this test. */
export type SharedTest = (broker: DevBroker, namespace: string) => Promise<void>;

/** Marks a test that needs sockets, files or a process. */
export function needingPermissions(run: SharedTest): SharedTest {
  return Object.assign(run, { needsPermissions: true });
}

/** Registers one test that runs each entry of `tests` as a step, in order, on one broker. */
export function testsOnOneBroker(
  name: string,
  options: Omit<DevBrokerOptions, "catalog">,
  tests: Readonly<Record<string, SharedTest>>,
): void {
  Deno.test(name, async (context) => {
    const streams = [
      { name: "events", shards: 1, durable: options.durable ?? false },
      { name: "passing", shards: 1, durable: false },
    ];
    const caches = [{ name: "sessions", shards: 1 }];
    const names = Object.keys(tests).map((_, at) => `own-${at}`);
    const namespaces = names.map((name) => ({ name, streams, caches }));
    const catalog = { tenants: [{ id: TENANT, namespaces }] };
    await using broker = await DevBroker.start({ ...options, catalog });
    for (const [at, [step, run]] of Object.entries(tests).entries()) {
      const ignore = IN_MEMORY && "needsPermissions" in run;
      await context.step({ name: step, ignore, fn: () => run(broker, names[at]!) });
    }
  });
}
