// Plans the salvage of a damaged log, read-only. Every valid record keeps its offset; placeholders
// fill the other offsets, so that the log has no gaps.

import type { DiskFile } from "../disk/disk.ts";
import { getU64 } from "../format/integers.ts";
import { RECORD_HEADER_BYTES, RecordCursor, RecordKind, versionFor } from "../format/record.ts";
import { NEWEST_VERSION, SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import type { DirectoryView } from "../recovery/directory_view.ts";
import { FileWindow } from "../recovery/file_window.ts";
import { readRecord } from "../recovery/segment_scan.ts";
import { StorageError } from "../storage_error.ts";
import { SegmentWalk } from "./segment_walk.ts";

/** Maximum consecutive offsets to fill with placeholders, at 36 bytes each. */
const MAX_LOST = 2 ** 24;

/** An offset range of dropped records. */
export interface LostRecords {
  readonly from: number;
  /** Offset of the next surviving record; `null` if none, so the number lost is unknown. */
  readonly until: number | null;
}

/** One piece of a rewritten segment. */
export type SavedPart =
  /** Bytes `[from, until)` of the original file. */
  | { readonly kind: "bytes"; readonly from: number; readonly until: number }
  /** Offsets to fill with placeholders. */
  | { readonly kind: "lost"; readonly from: number; readonly until: number };

/** A segment to rewrite; if `base` is `null`, its file is removed. */
export interface SavedSegment {
  readonly segment: number;
  readonly base: number | null;
  /** Format version to write: the oldest that fits the records, so older releases can read it. */
  readonly version: number;
  readonly parts: readonly SavedPart[];
}

/** The records that a repair will drop and the segments that it will rewrite. */
export interface SalvagePlan {
  readonly lost: readonly LostRecords[];
  readonly segments: readonly SavedSegment[];
}

/** Plans the repair of the log in `view`. `damaged` lists the segments that fail verification. */
export async function planSalvage(
  view: DirectoryView,
  damaged: ReadonlySet<number>,
): Promise<SalvagePlan> {
  const lost: LostRecords[] = [];
  const segments: SavedSegment[] = [];
  let expected: number | null = null;
  let isOpen = false;
  for (const segment of view.ids) {
    const saved = new SegmentSalvage(view.file(segment), view.length(segment), segment);
    await saved.run(expected);
    const { parts, next, version } = saved;
    // The earlier segments had nothing readable, so report all offsets before this one as lost.
    if (isOpen && expected === null) lost.push({ from: 0, until: saved.base });
    // An empty segment is retained only if it is the last: it records the log's tail.
    const isEmpty = parts.length === 0 && segment !== view.ids.at(-1);
    const base = isEmpty ? null : saved.base;
    lost.push(
      ...parts.flatMap(({ kind, from, until }) => kind === "lost" ? [{ from, until }] : []),
    );
    if (isEmpty || damaged.has(segment) || parts.some(({ kind }) => kind === "lost")) {
      segments.push({ segment, base, version, parts });
    }
    // If this segment ends in damage, only the next one's base shows how many records were lost.
    isOpen = saved.isCutShort;
    expected = next;
  }
  if (isOpen) lost.push({ from: expected ?? 0, until: null });
  return { lost, segments };
}

class SegmentSalvage {
  base: number | null = null;
  /** Offset after the last surviving record. */
  next: number | null = null;
  /** Whether the segment ends in invalid data. */
  isCutShort = false;
  /** Format version of the rewritten segment; at least the one that placeholder records need. */
  version = versionFor(RecordKind.generationStart);
  readonly parts: SavedPart[] = [];

  constructor(
    private readonly file: DiskFile,
    private readonly length: number,
    private readonly segment: number,
  ) {}

  async run(expected: number | null): Promise<void> {
    const { file, length, segment } = this;
    const { header } = await SegmentWalk.begin(file, length, segment);
    const first = header?.base ?? (await this.#findRecord(SEGMENT_HEADER_BYTES, expected))?.offset;
    this.base = this.next = expected ?? first ?? null;
    this.isCutShort = first === undefined;
    if (this.base === null || first === undefined) return;
    if (first < this.base) {
      const message = `segment ${segment} begins at offset ${first} again, after ${this.base}`;
      throw new StorageError(
        "corruption",
        `${message}: cannot determine which records are correct`,
      );
    }
    this.#lose(this.base, first);
    await this.#walk(SegmentWalk.within(file, length, segment, first));
  }

  async #walk(walk: SegmentWalk): Promise<void> {
    for (;;) {
      const from = walk.position;
      for (let more = walk.advance(); more instanceof Promise ? await more : more;) {
        this.version = Math.max(this.version, walk.version);
        more = walk.advance();
      }
      if (walk.position > from) this.parts.push({ kind: "bytes", from, until: walk.position });
      this.next = walk.next;
      if (walk.damage === null) return;
      const found = await this.#findRecord(walk.position, walk.next);
      this.isCutShort = found === null;
      if (found === null) return;
      this.#lose(walk.next, found.offset);
      walk.goOn(found.position, found.offset);
    }
  }

  #lose(from: number, until: number): void {
    if (until - from > MAX_LOST) {
      throw new StorageError(
        "corruption",
        `offsets ${from} to ${until} are missing: too many to repair`,
      );
    }
    if (until > from) this.parts.push({ kind: "lost", from, until });
  }

  /** The first valid record at or after byte `from` with an offset of at least `least`. */
  async #findRecord(
    from: number,
    least: number | null,
  ): Promise<{ readonly position: number; readonly offset: number } | null> {
    const { file, length } = this;
    const window = new FileWindow(file, length);
    const cursor = new RecordCursor();
    const max = least === null ? Infinity : least + MAX_LOST;
    for (let position = from; position + RECORD_HEADER_BYTES <= length; position++) {
      if (!window.holds(position, RECORD_HEADER_BYTES)) {
        await window.load(position, RECORD_HEADER_BYTES);
      }
      const offset = getU64(window.view, position - window.start + 4);
      if (offset < (least ?? 0) || offset > max) continue;
      const read = readRecord(window, cursor, position, NEWEST_VERSION, offset);
      if ((read instanceof Promise ? await read : read) === null) return { position, offset };
    }
    return null;
  }
}
