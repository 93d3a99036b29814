// Compares the replicas of every shard by opening snapshots of the brokers' disks.

import { crc32, LogStore, shardDirectoryName, StorageError } from "@felix/storage";
import type { LogKind, SimulatedDisk } from "@felix/storage";
import { sleep } from "../../support/poll.ts";
import {
  ENDED,
  FLOWS,
  LIMITED,
  NAMESPACE,
  RETAINED,
  SCRATCH,
  SHARDED,
  type SimulatedCluster,
  WORKED,
} from "./cluster.ts";
import { TENANT } from "./control_plane.ts";
import { DATA_DIRECTORY } from "./volume.ts";
import { ERASED } from "./workload/erased_data.ts";

/** The replicated logs of each kind of shard. */
const LOGS: Readonly<Record<"stream" | "cache", readonly LogKind[]>> = {
  stream: ["streams", "groups", "dead-letters"],
  cache: ["caches", "counters"],
};
const CATCH_UP_MS = 500;

interface Contents {
  readonly base: number;
  readonly tail: number;
  /** Each record's kind and checksum, by offset. */
  readonly records: ReadonlyMap<number, string>;
}

const keyOf = (name: string, shard = 0) => ({ tenant: TENANT, namespace: NAMESPACE, name, shard });

/**
 * Compares each leader's logs with its followers' logs a moment later. Returns the first
 * difference, or `null`. Unless `isIdle`, followers may have additional records by then.
 */
export async function replicaDifference(
  cluster: SimulatedCluster,
  isIdle: boolean,
): Promise<string | null> {
  const snapshots = () => new Map(cluster.brokers.map(({ id, volume }) => [id, volume.snapshot()]));
  const assignments = await cluster.assignments();
  const before = snapshots();
  // A record may have to wait for the answer to the batch before it.
  await sleep(CATCH_UP_MS + 2 * cluster.farRoundTripMs);
  const after = snapshots();
  for (const { kind, stream, shard, leader, replicas } of assignments) {
    if (stream === SCRATCH) continue;
    for (const log of LOGS[kind]) {
      const name = `${log}/${stream}/${shard}`;
      // Require replicas to start at the same offset only if nothing is ever removed from the log:
      // they need not compact, trim or apply retention at the same time.
      const shortened = [
        SHARDED,
        RETAINED,
        LIMITED,
        WORKED,
        FLOWS,
        ENDED,
        ERASED.stream,
        ERASED.queue,
      ];
      const isWhole = log === "streams" && !shortened.includes(stream);
      const expected = await readLog(before.get(leader)!, log, stream, shard);
      if (typeof expected === "string") return `${name} on leader ${leader} ${expected}`;
      for (const follower of replicas.filter((id) => id !== leader)) {
        const actual = await readLog(after.get(follower)!, log, stream, shard);
        const found = typeof actual === "string"
          ? actual
          : compare(expected, actual, isWhole, isIdle);
        if (found !== null) return `${name} on ${follower} (leader ${leader}) ${found}`;
      }
    }
  }
  return null;
}

/** Describes a file of `stream` that remains on any broker; `null` if there is none. */
export function anyFileOf({ brokers }: SimulatedCluster, stream: string): string | null {
  const directory = shardDirectoryName(keyOf(stream));
  for (const { id, volume } of brokers) {
    const path = volume.disk.paths().find((path) =>
      path.includes(directory) && !path.includes("/set-aside/")
    );
    if (path !== undefined) return `${id} has ${path}`;
  }
  return null;
}

function compare(leader: Contents, follower: Contents, isWhole: boolean, isIdle: boolean) {
  if (follower.tail < leader.tail || isIdle && follower.tail > leader.tail) {
    return `ends at ${follower.tail}, not ${leader.tail}`;
  }
  if (isWhole && follower.base !== leader.base) {
    return `begins at ${follower.base}, not ${leader.base}`;
  }
  for (let at = Math.max(leader.base, follower.base); at < leader.tail; at++) {
    if (leader.records.get(at) !== follower.records.get(at)) return `differs at offset ${at}`;
  }
  return null;
}

/** The contents of a log, or why it cannot be read. A missing log is empty. */
async function readLog(disk: SimulatedDisk, kind: LogKind, name: string, shard: number) {
  const store = await LogStore.open({
    disk,
    root: DATA_DIRECTORY,
    nowMicros: () => 0,
    owner: null,
  });
  const pattern = new RegExp(`^${store.directoryOf(kind, keyOf(name, shard))}(?:\\.(\\d+))?/`);
  const match = disk.paths().map((path) => pattern.exec(path)).find(Boolean);
  const records = new Map<number, string>();
  if (!match) return { base: 0, tail: 0, records };
  try {
    const incarnation = match[1] === undefined ? {} : { incarnation: Number(match[1]) };
    const log = await store.openLog(kind, { ...keyOf(name, shard), ...incarnation });
    for (let next = log.base; next < log.tail;) {
      const page = await log.read(next);
      if (page.next <= next) return `cannot be read past ${next}`;
      for (const { offset, kind, payload } of page.records) {
        records.set(offset, `${kind} ${crc32(payload, 0, payload.length)}`);
      }
      next = page.next;
    }
    return { base: log.base, tail: log.tail, records };
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return `is damaged: ${error.message}`;
  }
}
