// The queues that are measured, each with a local server started for one measurement. A name states
// when acknowledged data is fsynced, and each queue is compared with a Felix configuration that
// gives the same guarantee.

import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import type { Target } from "../cell.ts";
import { findProgram, startRedis } from "../load/peer_servers.ts";
import { findPostgres, startPostgres } from "./postgres_server.ts";
import type { QueueMeasure, QueueUse } from "./task.ts";

export interface QueueServer extends AsyncDisposable {
  readonly target: Target;
}

/** A queue system with a specific configuration and client usage. */
export interface Contender {
  readonly name: string;
  /** Whether data is fsynced before it is acknowledged, or shortly after. */
  readonly synced: "before" | "later";
  readonly use: QueueUse;
  /** The kinds of measurement to run for this queue setup; the others would be redundant. */
  readonly kinds: readonly QueueMeasure["kind"][];
  /** Number of jobs in the backlog, chosen so that draining takes seconds but under a minute. */
  readonly backlog: number;
  start(): Promise<QueueServer>;
}

/** A queue that is not installed on this machine. */
export interface Missing {
  readonly name: string;
  readonly program: string;
}

const DELAYED = ["delay", "fire", "timers"] as const;

async function startFelix(env: Readonly<Record<string, string>>): Promise<QueueServer> {
  const broker = await DevBroker.start({ durable: true, env });
  const { caFile, port, token, tenant, namespace } = broker;
  return {
    target: { hostname: "127.0.0.1", port, caFile, token, tenant, namespace, stream: "events" },
    [Symbol.asyncDispose]: () => broker[Symbol.asyncDispose](),
  };
}

async function startBullmq(fsync: "always" | "everysec"): Promise<QueueServer> {
  await using resources = new AsyncDisposableStack();
  const { path: directory } = resources.use(await temporaryFolder("felix-bench-"));
  const redis = resources.use((await startRedis({ directory, fsync }))!);
  const owned = resources.move();
  return {
    target: { hostname: "127.0.0.1", port: redis.port },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

async function startPgBoss(programs: string): Promise<QueueServer> {
  const server = await startPostgres(programs);
  return {
    target: { hostname: "127.0.0.1", port: server.port },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

function felix(
  batch: number,
  synced: Contender["synced"],
  kinds: Contender["kinds"],
  env: Readonly<Record<string, string>> = {},
): Contender {
  const how = batch === 0 ? "worker" : `polls of ${batch}`;
  return {
    name: `felix, ${how} (fsync${synced === "before" ? "" : " 250 ms"})`,
    synced,
    use: { queue: "felix", batch, notify: true },
    kinds,
    backlog: batch === 1 ? 15_000 : 100_000,
    start: () => startFelix(env),
  };
}

function overlapping({ name, use, ...plain }: Contender): Contender {
  return { ...plain, name: name.replace(" (", " with the ack ("), use: { ...use, overlaps: true } };
}

/**
 * The Felix setups to measure, by poll size and fsync mode. Those that acknowledge a publish before
 * its fsync are comparable to Redis.
 */
function felixes(): Contender[] {
  const acksLater = { FELIX_GROUP_ACK_FSYNC: "periodic" };
  const allLater = { FELIX_DURABLE_FSYNC_MODE: "periodic" };
  return [
    felix(32, "before", ["work"]),
    felix(0, "before", ["add", "work", "handlers", "latency", ...DELAYED]),
    felix(0, "later", ["add", "latency", ...DELAYED], allLater),
    felix(1, "before", ["work", "latency"]),
    felix(1, "later", ["work"], acksLater),
    overlapping(felix(1, "before", ["work"])),
    overlapping(felix(1, "later", ["work"], acksLater)),
    felix(0, "later", ["work", "handlers"], acksLater),
    felix(1, "later", ["latency"], allLater),
  ];
}

function bullmq(fsync: "always" | "everysec"): Contender {
  return {
    name: `BullMQ (fsync${fsync === "always" ? "" : " 1 s"})`,
    synced: fsync === "always" ? "before" : "later",
    use: { queue: "bullmq", batch: 1, notify: true },
    kinds: ["add", "work", "handlers", "latency", ...DELAYED],
    backlog: 15_000,
    start: () => startBullmq(fsync),
  };
}

function pgBoss(programs: string): Contender[] {
  const start = () => startPgBoss(programs);
  const queue = "pg-boss";
  const synced = "before";
  return [
    {
      name: "pg-boss, fetches of 32 (fsync)",
      synced,
      use: { queue, batch: 32, notify: false },
      kinds: ["add", "work"],
      backlog: 20_000,
      start,
    },
    {
      name: "pg-boss, fetches of 1 (fsync)",
      synced,
      use: { queue, batch: 1, notify: false },
      kinds: ["work"],
      backlog: 2000,
      start,
    },
    {
      name: "pg-boss, NOTIFY (fsync)",
      synced,
      use: { queue, batch: 1, notify: true },
      kinds: ["latency"],
      backlog: 0,
      start,
    },
    {
      name: "pg-boss, polls every 0.5 s (fsync)",
      synced,
      use: { queue, batch: 1, notify: false },
      kinds: ["latency"],
      backlog: 0,
      start,
    },
  ];
}

/** The installed contenders, Felix first, and the missing ones. */
export function findContenders(): { contenders: Contender[]; missing: Missing[] } {
  const contenders = felixes();
  const missing: Missing[] = [];
  if (findProgram("redis-server") !== null) contenders.push(bullmq("always"), bullmq("everysec"));
  else missing.push({ name: "BullMQ", program: "redis-server" });
  const programs = findPostgres();
  if (programs !== null) contenders.push(...pgBoss(programs));
  else missing.push({ name: "pg-boss", program: "postgres" });
  return { contenders, missing };
}
