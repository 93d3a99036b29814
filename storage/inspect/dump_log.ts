// Reads a log's records straight from its files, so that even a log that fails to open can be
// inspected. Read-only. Records come in offset order up to the first corruption, which is reported,
// never skipped.

import type { Disk } from "../disk/disk.ts";
import type { LogRecord } from "../format/record.ts";
import { SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import { DirectoryView } from "../recovery/directory_view.ts";
import { readSegmentHeader } from "../recovery/segment_scan.ts";
import { CorruptionError } from "../storage_error.ts";
import { chainBreak, SegmentWalk } from "./segment_walk.ts";
import type { Damage } from "./segment_walk.ts";

export interface DumpRange {
  /** First offset; the oldest record if absent or no longer in the log. */
  readonly from?: number;
  /** Exclusive end offset of the dump. */
  readonly until?: number;
  /** Maximum number of records. */
  readonly limit?: number;
}

/** The records in a log directory. If iteration ends early, `damage` holds the reason. */
export class LogDump implements AsyncIterable<LogRecord> {
  /** The corruption that ended the dump, if any. */
  damage: Damage | null = null;

  /** `directory` is an absolute path. */
  constructor(
    readonly disk: Disk,
    readonly directory: string,
    readonly range: DumpRange = {},
  ) {}

  /** Each iteration reads the range from its start. */
  async *[Symbol.asyncIterator](): AsyncGenerator<LogRecord, void, void> {
    this.damage = null;
    const { from = 0, until = Infinity, limit = Infinity } = this.range;
    const view = new DirectoryView(this.disk, this.directory);
    let left = limit;
    let expected: number | null = null;
    // A file too short for a header is damage only if no later segment continues the log.
    let blank: Damage | null = null;
    try {
      for (const id of await segmentsFrom(view, from)) {
        if (left <= 0 || (expected ?? 0) >= until) return;
        const walk = await SegmentWalk.begin(view.file(id), view.length(id), id);
        if (view.length(id) < SEGMENT_HEADER_BYTES) {
          blank ??= walk.damage;
          continue;
        }
        this.damage = walk.damage ?? gap(walk, expected, blank);
        if (this.damage !== null) return;
        blank = null;
        while (left > 0 && walk.next < until) {
          const moved = walk.advance();
          if (!(moved instanceof Promise ? await moved : moved)) break;
          if (walk.next <= from) continue;
          left--;
          yield walk.record();
        }
        this.damage = walk.damage;
        if (this.damage !== null) return;
        expected = walk.next;
      }
      if (left > 0 && (expected ?? 0) < until) this.damage = blank;
    } finally {
      view.close();
    }
  }
}

/** Returns segment ids, starting with the segment whose header says that it contains `from`. */
async function segmentsFrom(view: DirectoryView, from: number): Promise<readonly number[]> {
  const { ids } = view;
  let start = from === 0 ? 0 : ids.length - 1;
  while (start > 0 && !await beginsBy(view, ids[start]!, from)) start--;
  return ids.slice(Math.max(start, 0));
}

async function beginsBy(view: DirectoryView, segment: number, from: number): Promise<boolean> {
  try {
    const file = view.file(segment);
    const { base } = await readSegmentHeader(file, view.length(segment), "", segment);
    return base <= from;
  } catch (error) {
    if (error instanceof CorruptionError) return false;
    throw error;
  }
}

function gap(walk: SegmentWalk, expected: number | null, blank: Damage | null): Damage | null {
  const base = walk.header?.base ?? 0;
  if (expected === null || base === expected) return expected === null ? blank : null;
  return blank ?? chainBreak(walk.segment, base, expected);
}
