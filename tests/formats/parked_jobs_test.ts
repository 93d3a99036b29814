// Jobs that a release's worker parked on its broker finish on today's, and repeat no stored step.
// `parked-jobs.tar.gz` has each release's data directory after `parked_handler.ts` had run there,
// with the release as every step's result. It never changes. The test runs in virtual time.

import { fileURLToPath } from "node:url";
import { connect } from "@felix/client";
import { assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { MemoryBroker, MemoryMachine } from "../support/memory_broker.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { VirtualClock } from "../support/virtual_clock.ts";
import { tar } from "./archive.ts";
import { Declined, DELAY_MS, handle, negate, type Place } from "./parked_handler.ts";

const ARCHIVE = fileURLToPath(new URL("parked-jobs.tar.gz", import.meta.url));
/** By release, a time just after its broker stopped, and before any wait ends. */
const STARTS: Record<string, string> = {
  "0.3.0": "2026-12-30T20:35:00Z",
  "0.4.0": "2026-12-30T20:35:10Z",
};
const [ADDRESS, TENANT, NAMESPACE] = ["127.0.0.1:5000", "t1", "default"];
const ENVIRONMENT = { FELIX_QUIC_BIND: ADDRESS, FELIX_DURABLE_STORAGE_DIR: "/data" };
const STREAM = { tenant: TENANT, namespace: NAMESPACE, shards: 1, durable: true };
const CATALOG = {
  tenants: [TENANT],
  streams: ["orders", "parts", "later"].map((stream) => (
    { ...STREAM, stream, routing: "modulo" as const }
  )),
  caches: [],
};

/** By release and job: what the job's wait returns, and the steps that still have to run. */
const PARKED: Record<string, Partial<Record<Place, [unknown, string]>>> = {
  // This release stored no failure of a step, so its worker too would run `card` again.
  "0.3.0": { children: [null, "card ship"], sleep: [null, "card ship"] },
  "0.4.0": {
    children: [null, "ship"],
    sleep: [null, "ship"],
    wait: [["sent early", "approved"], "ship"],
    backoff: [2, "flaky ship"],
  },
};

/** A machine in memory with the data directory of `release`. */
async function machineOf(release: string): Promise<MemoryMachine> {
  await using folder = await temporaryFolder("felix-parked-");
  const listed = await tar("-xvzf", ARCHIVE, "--no-same-owner", "-C", folder.path, `./${release}`);
  const machine = new MemoryMachine();
  for (const file of listed.trim().split("\n")) {
    const path = file.slice(`./${release}`.length);
    await machine.disk.makeDirectory(dirname(path));
    machine.disk.setBytes(path, await Deno.readFile(`${folder.path}/${file}`));
  }
  return machine;
}

for (const [release, jobs] of Object.entries(PARKED)) {
  Deno.test(`jobs that ${release} has parked finish`, async () => {
    const [machine, { now }] = [await machineOf(release), Date];
    await using stack = new AsyncDisposableStack();
    stack.defer(() => void (Date.now = now));
    Date.now = () => Date.parse(STARTS[release]!);
    stack.use(new VirtualClock());
    stack.defer(() => machine.close());
    const broker = new MemoryBroker(machine, ENVIRONMENT, CATALOG);
    stack.defer(async () => void await broker.stop());
    await broker.started();
    const permissions = ["stream.publish", "stream.subscribe", "stream.manage"]
      .map((action) => `${action}:stream:${TENANT}/${NAMESPACE}/*`);
    const request = { tenant: TENANT, principal: "p:dev", permissions, ttlSeconds: 3600 };
    await using client = await connect({
      ...{ addresses: ADDRESS, tenant: TENANT, namespace: NAMESPACE },
      ...{ token: await machine.sign(request), transport: machine.transport },
    });

    const orders = client.queue<Place>("orders");
    const [parts, later] = ["parts", "later"].map((name) => client.queue<number, number>(name));
    const places = Object.keys(jobs) as Place[];
    for (const place of places) assertEquals((await orders.job(place).info())?.state, "parked");
    const ran = new Map<Place, string[]>();
    await using _parts = parts!.work(() => ran.getOrInsert("children", []).push("a child again"));
    await using _later = later!.work(negate);
    await using _ = orders.work((job) =>
      handle(job, { parts: parts!, later: later! }, (step) => {
        ran.getOrInsert(job.data, []).push(step);
        return "today";
      }), { errors: [Declined] });
    if (jobs.wait) assertEquals(await orders.job("wait").send("approval", "approved"), "stored");
    await Promise.all(places.map(async (place) => {
      const [waited, steps] = jobs[place]!;
      const result = await orders.job(place).result({ timeoutMs: 2 * DELAY_MS });
      assertEquals(result, [release, release, true, [-1, -2], waited, "today"], place);
      assertEquals(ran.get(place)!.join(" "), steps, place);
    }));
  });
}
