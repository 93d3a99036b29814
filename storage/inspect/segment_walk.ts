// Iterates over a segment file's records, up to the first invalid byte. It only reports the
// position and kind of the damage; it neither classifies nor repairs it.

import type { DiskFile } from "../disk/disk.ts";
import { EXTENDED_VERSION, RecordCursor, versionFor } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";
import { NEWEST_VERSION, SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import { FileWindow } from "../recovery/file_window.ts";
import { readRecord, readSegmentHeader } from "../recovery/segment_scan.ts";
import type { RecordFailure } from "../recovery/segment_scan.ts";
import { CorruptionError } from "../storage_error.ts";
import type { FormatKind } from "../storage_error.ts";

/** The location and kind of a corruption in a log. */
export interface Damage {
  readonly segment: number;
  /** Byte position in the segment's file. */
  readonly position: number;
  readonly kind: FormatKind;
  /** Further detail; may be empty. */
  readonly detail: string;
}

/** Converts a `CorruptionError` to `Damage`, dropping the log's name. */
export function damageOf({ segment, position, kind, message }: CorruptionError): Damage {
  const detail = / \((.*)\)$/.exec(message)?.[1] ?? "";
  return { segment, position, kind, detail };
}

/** The damage of a segment whose base is not the previous segment's end offset. */
export function chainBreak(segment: number, base: number, expected: number): Damage {
  const detail = `begins at offset ${base}, expected ${expected}`;
  return { segment, position: 0, kind: "OffsetOutOfOrder", detail };
}

/** A cursor over the records of a segment. Created by `SegmentWalk.begin`. */
export class SegmentWalk {
  /** Byte position after the last valid record; 0 if the segment header is invalid. */
  position: number;
  /** Offset after the last good record. */
  next: number;
  /** The damage at `position`; `null` if none was found so far. */
  damage: Damage | null = null;
  readonly #window: FileWindow;
  readonly #cursor = new RecordCursor();

  private constructor(
    readonly segment: number,
    /** The segment's header; `null` if it is invalid, in which case no records are read. */
    readonly header: { readonly base: number; readonly version: number } | null,
    file: DiskFile,
    readonly length: number,
  ) {
    this.position = header === null ? 0 : SEGMENT_HEADER_BYTES;
    this.next = header?.base ?? 0;
    this.#window = new FileWindow(file, length);
  }

  /** Starts before the first record of a segment of `length` bytes. The caller closes `file`. */
  static async begin(file: DiskFile, length: number, segment: number): Promise<SegmentWalk> {
    try {
      const header = await readSegmentHeader(file, length, "", segment);
      return new SegmentWalk(segment, header, file, length);
    } catch (error) {
      if (!(error instanceof CorruptionError)) throw error;
      const walk = new SegmentWalk(segment, null, file, length);
      walk.damage = damageOf(error);
      return walk;
    }
  }

  /**
   * Starts a walk before the first record, ignoring the header and assuming first offset `base`.
   */
  static within(file: DiskFile, length: number, segment: number, base: number): SegmentWalk {
    return new SegmentWalk(segment, { base, version: NEWEST_VERSION }, file, length);
  }

  /** Skips the damage and resumes at record `next`, at byte `position`. */
  goOn(position: number, next: number): void {
    this.position = position;
    this.next = next;
    this.damage = null;
  }

  /** Advances past the next record and returns whether it was valid, synchronously if possible. */
  advance(): boolean | Promise<boolean> {
    const { header, position, next, length } = this;
    if (header === null || this.damage !== null || position >= length) return false;
    const read = readRecord(this.#window, this.#cursor, position, header.version, next);
    return read instanceof Promise
      ? read.then((failure) => this.#settle(failure))
      : this.#settle(read);
  }

  /** Oldest segment version that may hold the record that `advance` just passed. */
  get version(): number {
    return this.#cursor.isExtended ? EXTENDED_VERSION : versionFor(this.#cursor.kind);
  }

  /** The record that `advance` just passed. */
  record(): LogRecord {
    const { bytes, view, start } = this.#window;
    return this.#cursor.record(bytes, view, this.position - this.#cursor.size - start);
  }

  #settle(failure: RecordFailure | null): boolean {
    if (failure !== null) {
      const { segment, position } = this;
      this.damage = { segment, position, kind: failure.kind, detail: "" };
      return false;
    }
    this.position += this.#cursor.size;
    this.next++;
    return true;
  }
}
