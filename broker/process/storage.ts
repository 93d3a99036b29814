// Durable storage of one broker process: opened and looked through before anything is served, with
// its timers, and closed after everything else. Rules: a damaged log costs its own shard and no
// other, and a line says where; a disk that cannot be read ends the start (spec/storage.md §10.1).

import type { Logger } from "@felix/service";
import { LogStore, StorageError } from "@felix/storage";
import type { Disk, RetentionPolicy } from "@felix/storage";
import { resolve } from "@std/path";
import type { BrokerSettings } from "../config/settings.ts";
import { type BrokerClock, SYSTEM_CLOCK } from "../cluster/cluster_clock.ts";
import { watchDisk } from "./disk_watch.ts";

/** Between two measurements of free space. */
const DISK_WATCH_MS = 1000;
/** Between two passes of retention while the disk is full. */
const FULL_RETENTION_MS = 5000;

/** Storage that is open. */
export interface OpenStorage {
  readonly store: LogStore;
  /** Flushes and closes; answers whether all went well. */
  close(): Promise<boolean>;
}

/**
 * Opens the storage that the settings name; `null` when the broker must not start. Worker 0, the
 * process itself, holds the directory for the others and has looked through it before they start.
 */
export async function openStorage(
  settings: BrokerSettings,
  disk: Disk,
  directory: string,
  log: Logger,
  worker = 0,
  clock: BrokerClock = SYSTEM_CLOCK,
): Promise<OpenStorage | null> {
  const root = resolve(directory);
  let store: LogStore;
  try {
    store = await LogStore.open({
      disk,
      root,
      settings: {
        fsync: settings.fsyncMode,
        segmentBytes: settings.segmentBytes,
        indexSpacingBytes: settings.indexSpacingBytes,
        maxRecordsPerRead: settings.maxRecordsPerRead,
        verifyAllOnOpen: settings.verifyAllOnOpen,
        repairChecksumTail: settings.repairChecksumTail,
      },
      fsyncOf: flushesAcksLater(settings) ? { groups: "periodic" } : {},
      reserve: { bytes: settings.diskReserveBytes, writers: settings.workers },
      nowMicros: () => clock.nowMs() * 1000,
      warn: (what) => log.warn(what, { code: "storage" }),
      owner: worker > 0 ? null : `pid ${Deno.pid}, since ${new Date().toISOString()}`,
    });
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    log.error("storage cannot be opened", {
      setting: "FELIX_DURABLE_STORAGE_DIR",
      directory: root,
      code: error.code,
      error,
    });
    return null;
  }
  const started = performance.now();
  if (worker === 0 && !await isReadable(store, log)) {
    await store.close();
    return null;
  }
  log.info("storage opened", {
    directory: root,
    fsync: settings.fsyncMode,
    verified_ms: Math.round(performance.now() - started),
  });
  const stopTimers = startTimers(store, settings, clock, log);
  return {
    store,
    async close() {
      stopTimers();
      try {
        await store.close();
        return true;
      } catch (error) {
        log.error("storage did not close cleanly", { code: "storage", error });
        return false;
      }
    },
  };
}

/** Looks through all logs and says what is wrong; damage alone keeps no other shard away. */
async function isReadable(store: LogStore, log: Logger): Promise<boolean> {
  const refusals = await store.verify();
  for (const { directory, error } of refusals) {
    const isDamaged = error.code === "corruption";
    log.error(isDamaged ? "a damaged log is not served" : "a log cannot be read", {
      directory,
      code: error.code,
      error,
      ...(isDamaged
        ? { hint: "`felix log repair DIRECTORY --dry-run` shows what can be recovered" }
        : {}),
    });
  }
  return refusals.every(({ error }) => error.code === "corruption");
}

/** What is kept of a shard's log where its stream does not say it. */
export function retentionOf({ retentionBytes, retentionSeconds }: BrokerSettings): RetentionPolicy {
  return {
    ...(retentionBytes === null ? {} : { maxBytes: retentionBytes }),
    ...(retentionSeconds === null ? {} : { maxAgeMicros: retentionSeconds * 1_000_000 }),
  };
}

/** Whether the acks of groups do not wait for the device although all else does. */
function flushesAcksLater({ fsyncMode, groupAckFsync }: BrokerSettings): boolean {
  return fsyncMode === "on_commit" && groupAckFsync === "periodic";
}

function startTimers(
  store: LogStore,
  settings: BrokerSettings,
  clock: BrokerClock,
  log: Logger,
): () => void {
  const timers: ReturnType<typeof setInterval>[] = [];
  const every = (ms: number, pass: () => Promise<void>): void => {
    let running = false;
    timers.push(setInterval(async () => {
      if (running) return;
      running = true;
      await pass();
      running = false;
    }, ms));
  };
  if (settings.fsyncMode === "periodic" || flushesAcksLater(settings)) {
    every(settings.fsyncIntervalMs, () => store.flush());
  }
  let retaining: Promise<void> | null = null;
  const retain = () =>
    retaining ??= store.retain(clock.isTrusted()).finally(() => retaining = null);
  // Also without bounds of the broker's own: a stream may have some, and get them at any time.
  every(settings.retentionIntervalSeconds * 1000, retain);
  timers.push(setInterval(watchDisk(store.reserve, log), DISK_WATCH_MS));
  every(FULL_RETENTION_MS, async () => {
    if (store.reserve.status?.isLow) await retain();
  });
  const scrub = {
    budgetBytes: Math.ceil(settings.scrubBytesPerSecond / settings.workers),
    intervalMs: settings.scrubIntervalSeconds * 1000,
  };
  if (scrub.budgetBytes > 0) every(1000, () => store.scrub(scrub, performance.now()));
  return () => timers.forEach((timer) => clearInterval(timer));
}
