// A row of calls, and the streams and caches on which the rows work.

import type { ClaimedJob, FelixClient, QueueHandle } from "@felix/client";

/** The shard count of each stream and cache. No row changes `fixed`, `known` or `table`. */
export const STREAMS = {
  log: 2,
  fixed: 2,
  pool: 1,
  trimmed: 6,
  jobs: 2,
  known: 2,
  lone: 1,
} as const;
export const CACHES = { cache: 2, table: 2 } as const;
/** The only stream of the namespace of that name, whose list of queues is therefore short. */
export const LONE = "lone";
export type Resource = keyof typeof STREAMS | keyof typeof CACHES | typeof LONE;

export const HOUR_MS = 3_600_000;
export const LATER = { delayMs: HOUR_MS };
export const YEARLY = { cron: "0 0 1 7 *" };
export const KEYS = [..."abcdefgh"];

/** Prepares a call, and returns it. `id` is new each time, and names what the row may change. */
type Prepare<Handle> = (handle: Handle, id: string) => Promise<() => unknown>;

export interface Row {
  /** The methods that the row calls, as in docs/reference, and after a comma what sets it apart. */
  readonly name: string;
  readonly resource: Resource;
  readonly prepare: Prepare<FelixClient>;
}

/** The id of a row's turn. None begins with another, because some rows use it as a prefix. */
export function idOf(row: number, turn: number): string {
  return `${turn}-of-${row}x`;
}

export function turnOf(id: string): number {
  return Number.parseInt(id);
}

/** A call that needs no preparation. */
export function call<Handle>(run: (handle: Handle, id: string) => unknown): Prepare<Handle> {
  return (handle, id) => Promise.resolve(() => run(handle, id));
}

/** A call that receives what `before` has returned, some seconds earlier. */
export function after<Handle, Value>(
  before: (handle: Handle, id: string) => Promise<Value>,
  run: (handle: Handle, id: string, value: Value) => unknown,
): Prepare<Handle> {
  return async (handle, id) => {
    const value = await before(handle, id);
    return () => run(handle, id, value);
  };
}

/** The rows of a table whose calls share a kind of handle. */
export function rowsOn<Handle>(
  resource: Resource,
  handleOf: (client: FelixClient, resource: string, id: string) => Handle,
  table: Readonly<Record<string, Prepare<NoInfer<Handle>>>>,
): Row[] {
  return Object.entries(table).map(([name, prepare]) => ({
    name,
    resource,
    prepare: (client, id) => prepare(handleOf(client, resource, id), id),
  }));
}

export async function count(items: AsyncIterable<unknown>): Promise<number> {
  return (await Array.fromAsync(items)).length;
}

/** The first items of an endless source. */
export async function first<Item>(items: AsyncIterable<Item>, wanted: number): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) if (found.push(item) === wanted) break;
  return found;
}

export function texts(records: readonly { text(): string | null }[]): (string | null)[] {
  return records.map((record) => record.text());
}

export async function claimOne(queue: QueueHandle): Promise<ClaimedJob> {
  const [job] = await queue.claim({ visibilityMs: HOUR_MS });
  return job!;
}

/** Claims a job and makes it a dead letter. */
export async function killOne(queue: QueueHandle): Promise<ClaimedJob> {
  const job = await claimOne(queue);
  await job.fail("bad", { retry: false });
  return job;
}

export function addLater(queue: QueueHandle, id: string): Promise<unknown> {
  return queue.add("echo", { id, ...LATER });
}

/** Stores what the rows read, and starts the worker of `jobs`, which runs until `client` closes. */
export async function fill(client: FelixClient): Promise<void> {
  for (const [index, key] of KEYS.entries()) {
    await client.stream("fixed").publish(key, { subject: `k.${key}`, key: `${index}` });
    await client.cache("table").put(key, "v");
  }
  const [record] = await client.group("fixed", "g").poll({ maxRecords: 1 });
  await record!.deadLetter();
  await client.queue("pool").addMany([{ data: 1 }, { data: 2 }, { data: 3 }]);
  await client.namespace(LONE).queue(LONE).add(1);

  const known = client.queue("known");
  await known.add(1, { id: "done" });
  const done = await claimOne(known);
  await done.writeOutput(["a", "b"], { from: 0 });
  await done.complete("ok");
  await known.add(1, { id: "dead" });
  await killOne(known);
  await known.add(1, { id: "active" });
  await claimOne(known);
  await known.addMany(KEYS.map((id) => ({ data: 1, id })));
  await addLater(known, "later");
  for (const name of "abc") await known.schedule(name, YEARLY, 1);

  const jobs = client.queue("jobs");
  await jobs.schedule("yearly", YEARLY, "echo");
  jobs.work(async (job) => {
    if (job.data === "talk") {
      job.output.write("a");
      return await job.step("rest", () => job.output.pipe(["b", "c"]));
    }
    if (job.data !== "flow") return `attempt ${job.attempts}`;
    const stored = await job.step("one", () => 1);
    await job.sleep("two", 50);
    return [job.attempts, stored, ...await job.children("three", jobs, ["echo"])];
  }, { concurrency: 100 });
}

/** Deletes the groups that the rows have made. */
export async function tidy(client: FelixClient): Promise<void> {
  const pool = client.stream("pool");
  const own = (await pool.groups()).filter(({ group }) => group !== "workers");
  await Promise.all(own.map(({ group }) => pool.group(group).delete()));
}
