// Remembers how the keys of a stream or cache are spread over its shards, for a store that has all
// of them (spec/storage.md §5.9). The record is the name of an empty file in shard 0's directory,
// so it cannot be torn, earlier releases ignore it, and whatever removes the logs removes it too.

import type { Disk } from "./disk/disk.ts";
import type { LogRecord } from "./format/record.ts";
import { SEGMENT_HEADER_BYTES } from "./format/segment_header.ts";
import { LogDump } from "./inspect/dump_log.ts";
import { segmentFileName, segmentIds } from "./recovery/directory_view.ts";

/** How keys are spread over shards. */
export interface ShardLayout {
  readonly shards: number;
  /** Absent for a cache, and where it is not known. */
  readonly routing?: string | undefined;
}

const MARKER = /^layout\.(\d+)(?:\.(\w+))?$/;

/** The layout of one stream or cache on disk. Every method may throw `StorageError`. */
export class StoredLayout {
  readonly #disk: Disk;
  readonly #directoriesOf: (shard: number) => readonly string[];
  readonly #home: string;

  /** `directoriesOf` names the logs that a shard may have, the main log last. */
  constructor(disk: Disk, directoriesOf: (shard: number) => readonly string[]) {
    this.#disk = disk;
    this.#directoriesOf = directoriesOf;
    this.#home = directoriesOf(0).at(-1)!;
  }

  /** The recorded layout; `null` if there is none. */
  recorded(): ShardLayout | null {
    const match = this.#disk.list(this.#home)?.map((name) => MARKER.exec(name)).find(Boolean);
    return match ? { shards: Number(match[1]), routing: match[2] } : null;
  }

  /**
   * Records `wanted` and resolves to `null`, unless there are records of another layout: then it
   * resolves to that layout. Call it before any of the logs is opened.
   */
  async claim(wanted: ShardLayout): Promise<ShardLayout | null> {
    const { logs, used } = this.#survey(Math.max(wanted.shards, this.recorded()?.shards ?? 0));
    // Read after the survey: another worker writes the marker before it creates a log.
    const recorded = this.recorded();
    // Records beyond the recorded count were written by a release that ignores the marker.
    if (recorded !== null && used > 0 && used <= recorded.shards) {
      return markerOf(recorded) === markerOf(wanted) ? null : recorded;
    }
    // Every release creates the logs of all shards before it accepts a record.
    if (used > wanted.shards || (used > 0 && logs < wanted.shards)) return { shards: logs };
    try {
      await this.record(wanted);
    } catch (error) {
      // Existing logs must open on a full disk; the next start records their layout.
      if (recorded !== null || logs !== wanted.shards) throw error;
    }
    return null;
  }

  /**
   * Whether a change from the layout `stored` to `wanted` hides a shard, or a record that
   * `isKeyed`, which gets the index of the record's log in its shard.
   * It reads the logs up to the first such record; what cannot be read may be one.
   */
  async hides(
    stored: ShardLayout,
    wanted: ShardLayout,
    isKeyed: (record: LogRecord, log: number) => boolean,
  ): Promise<boolean> {
    if (wanted.shards < stored.shards) return true;
    const { used } = this.#survey(stored.shards);
    for (let shard = 0; shard < used; shard++) {
      for (const [log, directory] of this.#directoriesOf(shard).entries()) {
        if (this.#disk.list(directory) === null) continue;
        const dump = new LogDump(this.#disk, directory);
        for await (const record of dump) if (isKeyed(record, log)) return true;
        if (dump.damage !== null) return true;
      }
    }
    return false;
  }

  /** Durably records `layout`, in place of any other. */
  async record(layout: ShardLayout): Promise<void> {
    const disk = this.#disk;
    const before = this.recorded();
    const path = `${this.#home}/${markerOf(layout)}`;
    if (disk.fileSize(path) !== null) return;
    await disk.makeDirectory(this.#home);
    try {
      if (before === null) disk.open(path, "create").close();
      else disk.rename(`${this.#home}/${markerOf(before)}`, path);
    } catch (error) {
      // Another worker may have been first.
      if (disk.fileSize(path) === null) throw error;
    }
    await disk.syncDirectory(this.#home);
  }

  /** Counts the shards up to the last that has a log, and up to the last that has had a record. */
  #survey(minShards: number): { logs: number; used: number } {
    let logs = 0;
    let used = 0;
    for (let shard = 0; shard <= Math.max(minShards, logs); shard++) {
      for (const directory of this.#directoriesOf(shard)) {
        const newest = segmentIds(this.#disk.list(directory) ?? []).at(-1);
        if (newest === undefined) continue;
        logs = shard + 1;
        const bytes = this.#disk.fileSize(`${directory}/${segmentFileName(newest)}`) ?? 0;
        if (newest > 0 || bytes > SEGMENT_HEADER_BYTES) used = logs;
      }
    }
    return { logs, used };
  }
}

function markerOf({ shards, routing }: ShardLayout): string {
  return routing === undefined ? `layout.${shards}` : `layout.${shards}.${routing}`;
}
