// The rows of `bench everyday`, and how the callers of one row are timed.

import { poll } from "../../support/poll.ts";

export interface Row {
  readonly name: string;
  readonly servers: 1 | 3;
  /** The operation measured. With `work`, workers also drain the queues, and handled jobs count. */
  readonly kind: "add" | "work" | "get" | "put" | "lock";
  readonly callers: number;
  readonly queues: number;
}

/** A system under test, prepared to run one row. */
export interface Load extends AsyncDisposable {
  call(caller: number): Promise<unknown>;
  /** Resolves when workers have handled everything that was added. */
  drained?(): Promise<unknown>;
  /** Set if the callers are in another process; resolves to their calls a second. */
  run?(ms: number): Promise<number>;
}

export type System = readonly [
  name: string,
  /** Resolves to `null` for a row that the system does not take part in. */
  prepare: (row: Row) => Promise<Load | null>,
  /** Resolves to the promises that the brokers have created since the first call. */
  promises?: () => Promise<number>,
];

export const ROWS: readonly Row[] = ([
  [1, "add", 1, 1],
  [1, "add", 64, 1],
  [1, "add", 64, 16],
  [1, "add", 64, 64],
  [1, "work", 64, 16],
  [1, "get", 1, 0],
  [1, "get", 32, 0],
  [1, "put", 1, 0],
  [1, "put", 32, 0],
  [1, "lock", 32, 0],
  [3, "add", 64, 1],
  [3, "add", 64, 16],
  [3, "add", 64, 64],
  [3, "work", 64, 1],
  [3, "work", 64, 16],
  [3, "get", 1, 0],
  [3, "get", 32, 0],
] as const).map(([servers, kind, callers, queues]) => {
  const name = `${servers === 1 ? "one" : "three"}-${kind}-${callers}${queues ? `x${queues}` : ""}`;
  return { name, servers, kind, callers, queues };
});

export const DATA = { text: "x".repeat(230) };
export const VALUE = "x".repeat(256);
export const anyKey = () => `key-${Math.floor(Math.random() * 10_000)}`;
export const CONCURRENCY = 64;
export const nothing = () => Promise.resolve();
/** Names a workload's queues after its kind, so that workers get no backlog left by `add` runs. */
export const queueNames = ({ kind, queues }: Row) =>
  Array.from({ length: queues }, (_, at) => `${kind}${at}`);

/**
 * Builds a workload that adds jobs and counts those not handled yet. `work` starts a worker and
 * returns its stop function.
 */
export function jobLoad(
  row: Row,
  add: (queue: number, caller: number) => Promise<unknown>,
  work: (queue: number, handler: () => Promise<void>) => () => Promise<unknown>,
): Load {
  let unhandled = 0;
  const handler = () => Promise.resolve(void unhandled--);
  const stops = row.kind === "work" ? queueNames(row).map((_, at) => work(at, handler)) : [];
  return {
    call: (caller) => (unhandled++, add(caller % row.queues, caller)),
    drained: () => row.kind === "work" ? poll(() => unhandled <= 0, { everyMs: 1 }) : nothing(),
    [Symbol.asyncDispose]: async () => void await Promise.all(stops.map((stop) => stop())),
  };
}

export async function rateOf(load: Load, callers: number, ms: number): Promise<number> {
  const { call, drained, run } = load;
  if (run !== undefined) return await run(ms);
  const startMs = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    for (; performance.now() - startMs < ms; calls++) await call(caller);
  }));
  await drained?.();
  return calls * 1000 / (performance.now() - startMs);
}
