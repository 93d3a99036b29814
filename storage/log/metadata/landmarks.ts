// Tracks a log's newest trim and commit records (spec/storage.md §5.7). Pure. They may not be
// committed yet, so a caller must check that before acting on one.

import { RecordKind } from "../../format/record.ts";
import type { NewRecord } from "../../format/record.ts";
import { decodeTrimBody } from "../../format/trim_body.ts";
import type { TrimBody } from "../../format/trim_body.ts";

/** A trim record, which hides the records below the offset `before` from readers. */
export interface Trim extends TrimBody {
  /** The trim record's own offset, at or after `before`. */
  readonly offset: number;
}

/** Whether a record of this kind occupies an offset but holds no event. */
export function isControl(kind: RecordKind | undefined): boolean {
  return kind === RecordKind.trim || kind === RecordKind.generationStart;
}

/** The positions of a log's newest trim and atomic-commit records, known without a scan. */
export class Landmarks {
  /** The newest trim record, which hides earlier records; `null` if the log has none. */
  trim: Trim | null = null;
  /** Offset of the newest atomic commit (an event with state changes); -1 if the log has none. */
  commit = -1;
  /** The second-newest trim record, which applies until the newest is known to be committed. */
  #earlier: Trim | null = null;
  /** Offsets [from, to) of the newest run of consecutive trim and generation-start records. */
  controlRun: { from: number; to: number } = { from: 0, to: 0 };

  /** Updates the tracked positions with the record at `offset`. Call in offset order. */
  observe(offset: number, { kind, payload }: Pick<NewRecord, "kind" | "payload">): void {
    if (isControl(kind)) {
      const { from, to } = this.controlRun;
      this.controlRun = { from: to === offset ? from : offset, to: offset + 1 };
    }
    if (kind === RecordKind.commit) this.commit = offset;
    const body = kind === RecordKind.trim ? decodeTrimBody(payload) : null;
    if (body === null || body.before > offset) return;
    this.#earlier = this.trim;
    this.trim = { ...body, offset };
  }

  /** The offset below which records are hidden by the newest trim before `settled`; else 0. */
  hiddenBelow(settled: number): number {
    const trim = [this.trim, this.#earlier].find((each) => each !== null && each.offset < settled);
    return trim?.before ?? 0;
  }

  /** Forgets the trim and commit records below the log's new `base`. */
  forgetBelow(base: number): void {
    if (this.commit < base) this.commit = -1;
    if (this.trim !== null && this.trim.offset < base) this.trim = this.#earlier = null;
  }
}
