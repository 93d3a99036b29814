// Tracks a log's newest trim and commit records (spec/storage.md §5.7). Pure. They may not be
// committed yet, so a caller must check that before acting on one.

import { RecordKind } from "../../format/record.ts";
import type { NewRecord } from "../../format/record.ts";
import { decodeTrimBody } from "../../format/trim_body.ts";
import type { TrimBody } from "../../format/trim_body.ts";

/** A trim record. */
export interface Trim extends TrimBody {
  /** The trim record's own offset, at or after `before`. */
  readonly offset: number;
}

/** Whether a record of this kind occupies an offset but holds no event. */
export function isControl(kind: RecordKind | undefined): boolean {
  return kind === RecordKind.trim || kind === RecordKind.generationStart;
}

/** The positions of a log's newest special records, available without reading the log. */
export class Landmarks {
  /** The newest trim; `null` if the log has none. */
  trim: Trim | null = null;
  /** Offset of the newest commit; -1 if the log has none. */
  commit = -1;
  /** The second-newest trim record, which applies until the newest is known to be committed. */
  #earlier: Trim | null = null;
  /** Offsets [from, to) of the newest run of consecutive trim and generation-start records. */
  controlRun: { from: number; to: number } = { from: 0, to: 0 };

  /** Observes the record at `offset`. Call in offset order. */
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

  /** Start offset set by the newest trim record below offset `settled`; 0 if there is none. */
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
