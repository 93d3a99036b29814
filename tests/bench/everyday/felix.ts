// Felix in `bench everyday`, as a new installation of a checkout runs. As a program, it serves the
// rows for another checkout: the argument is the setup, and the folder its root.

import { connect, type FelixClient } from "@felix/client";
import { pathToFileURL } from "node:url";
import type { Machines } from "../../support/clusters/machines.ts";
import { poll } from "../../support/poll.ts";
import { Child } from "../child.ts";
import { linesOf, sendLine } from "../worker.ts";
import {
  anyOf,
  CACHE_NAMES,
  cacheLoad,
  CANCELLED_DELAY_MS,
  CONCURRENCY,
  DATA,
  isCacheRow,
  isLookupRow,
  JOB_IDS,
  jobLoad,
  lookupLoad,
  nothing,
  queueNames,
  rateOf,
  ROWS,
  VALUE,
} from "./rows.ts";
import type { CacheCalls, Load, Row, Setup, System } from "./rows.ts";
import { checkDelay, passOnDelay } from "./slow_fsync.ts";

type Support =
  & typeof import("../../support/dev_client.ts")
  & typeof import("../../support/servers.ts")
  & typeof import("../../support/clusters/machines.ts")
  & typeof import("../../support/clusters/operations_page.ts");

const SUPPORT = ["dev_client", "servers", "clusters/machines", "clusters/operations_page"];

/** The variable of this process that says how brokers fsync. */
function fsyncEnv(): Record<string, string> {
  const mode = Deno.env.get("FELIX_DURABLE_FSYNC_MODE");
  return mode === undefined ? {} : { FELIX_DURABLE_FSYNC_MODE: mode };
}

/**
 * Starts the servers of the checkout at `root`, whose client this process must have. Returns a
 * function that connects to them.
 */
export async function startFelix(
  resources: AsyncDisposableStack,
  setup: Setup,
  root = new URL("../../../", import.meta.url),
): Promise<(name: string, transport: "tcp" | "quic") => Promise<System>> {
  passOnDelay();
  const modules = SUPPORT.map((name) => import(`${root}tests/support/${name}.ts`));
  const support: Support = Object.assign({}, ...await Promise.all(modules));
  if (setup !== "three") {
    const durable = setup === "one";
    const streams = [...new Set(ROWS.flatMap(queueNames))].map((name) => ({ name, durable }));
    const caches = CACHE_NAMES.map((name) => ({ name }));
    const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
    const options = { durable, catalog, env: durable ? fsyncEnv() : {} };
    const broker = resources.use(await support.DevBroker.start(options));
    checkDelay(broker.pid);
    return async (name, transport) => {
      const client = resources.use(await support.connectTo(broker, { transport }));
      return [name, (row) => prepare(client, false, row)];
    };
  }
  const NODE_OPTIONS = `--require ${import.meta.dirname}/count_promises.cjs`;
  const machines = resources.use(await support.Machines.create({ ...fsyncEnv(), NODE_OPTIONS }));
  await support.found(machines);
  return async (name, transport) => {
    const client = resources.use(await connect({ ...machines.admin, transport }));
    return [name, (row) => prepare(client, true, row), () => promisesOf(machines)];
  };
}

/** Starts the client and the servers of the checkout in the folder `root`. */
export async function startOtherFelix(
  resources: AsyncDisposableStack,
  setup: Setup,
  name: string,
  root: string,
): Promise<System> {
  const flags = ["--quiet", "--no-check", "--unstable-net", "-A", "--config=deno.json"];
  const args = ["run", ...flags, import.meta.filename!, setup];
  const child = resources.use(new Child({ command: Deno.execPath(), args, cwd: root }));
  await child.answer();
  // The servers may need longer to stop than the child is given.
  resources.defer(async () => void await child.ask({}));
  return [name, async (row) => {
    await child.ask({ row });
    return {
      call: nothing,
      run: async (ms) => (await child.ask<{ rate: number }>({ ms })).rate,
      [Symbol.asyncDispose]: async () => void await child.ask({ row: null }),
    };
  }];
}

async function prepare(client: FelixClient, create: boolean, row: Row): Promise<Load> {
  if (isCacheRow(row)) return await cacheLoad(row, (name) => cacheCalls(client, create, name));
  if (isLookupRow(row)) return await prepareLookup(client, row);
  if (row.kind === "lock") {
    const cache = client.cache("sessions", { create });
    return { call: (at) => cache.withLock(`lock-${at}`, () => {}), [Symbol.asyncDispose]: nothing };
  }
  const queues = queueNames(row).map((name) => client.queue(name, { create }));
  for (const queue of queues) await queue.counts();
  return jobLoad(row, (at) => queues[at]!.add(DATA), (at, handler) => {
    const worker = queues[at]!.work(handler, { concurrency: CONCURRENCY / row.queues });
    return () => worker.stop();
  });
}

async function prepareLookup(client: FelixClient, row: Row): Promise<Load> {
  const name = queueNames(row)[0]!;
  if (row.kind === "last") {
    const stream = client.stream(name);
    await stream.publishBatch(JOB_IDS.map(() => DATA.text));
    return lookupLoad(10, async () => (await stream.read({ last: 10 })).records.length);
  }
  const queue = client.queue(name);
  if (row.kind === "info") {
    await queue.addMany(JOB_IDS.map((id) => ({ id, data: DATA })));
    return lookupLoad("waiting", async () => (await queue.job(anyOf(JOB_IDS)).info())?.state);
  }
  if (row.kind === "cancel") {
    return lookupLoad(true, async () => {
      const id = crypto.randomUUID();
      await queue.add(DATA, { id, delayMs: CANCELLED_DELAY_MS });
      return await queue.job(id).cancel();
    });
  }
  const worker = queue.work(() => 1, { concurrency: CONCURRENCY });
  return lookupLoad(1, async () => await (await queue.add(DATA)).result(), () => worker.stop());
}

function cacheCalls(client: FelixClient, create: boolean, name: string): CacheCalls {
  const cache = client.cache(name, { create });
  return {
    get: (key) => cache.get(key),
    put: (key, ttlMs) => cache.put(key, VALUE, ttlMs === undefined ? undefined : { ttlMs }),
  };
}

async function promisesOf(machines: Machines): Promise<number> {
  let sum = 0;
  for (const id of [1, 2, 3]) {
    const counts = () => [...machines.log(id).matchAll(/^promises so far: (\d+)$/gm)];
    const before = counts().length;
    Deno.kill(Number(/started the broker, pid (\d+)/.exec(machines.log(id))![1]), "SIGURG");
    await poll(() => counts().length > before, { everyMs: 5 });
    sum += Number(counts()[before]![1]);
  }
  return sum;
}

if (import.meta.main) {
  await using resources = new AsyncDisposableStack();
  const over = await startFelix(resources, Deno.args[0] as Setup, pathToFileURL(`${Deno.cwd()}/`));
  const [, prepare] = await over("Felix", "tcp");
  let [load, callers] = [null as Load | null, 0];
  sendLine({});
  for await (const line of linesOf(Deno.stdin.readable)) {
    const { row, ms }: { row?: Row | null; ms?: number } = JSON.parse(line);
    if (row) [load, callers] = [await prepare(row), row.callers];
    else if (ms === undefined) await (row === null ? load! : resources)[Symbol.asyncDispose]();
    sendLine({ rate: ms && await rateOf(load!, callers, ms) });
  }
}
