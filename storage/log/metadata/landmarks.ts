// The newest trim and the newest commit of a log (spec/storage.md §5.7). Pure. Rule: they are what
// the records say, kept or not; whoever acts on one asks first whether it is there to stay.

import { RecordKind } from "../../format/record.ts";
import type { NewRecord } from "../../format/record.ts";
import { decodeTrimBody } from "../../format/trim_body.ts";
import type { TrimBody } from "../../format/trim_body.ts";

/** A trim record. */
export interface Trim extends TrimBody {
  /** Where it lies itself: at `before` or behind it. */
  readonly offset: number;
}

/** Whether a record takes an offset but holds no event. */
export function isControl(kind: RecordKind | undefined): boolean {
  return kind === RecordKind.trim || kind === RecordKind.generationStart;
}

/** What has to be known of a log without reading it. */
export class Landmarks {
  /** The newest trim; `null`: none is held. */
  trim: Trim | null = null;
  /** Offset of the newest commit; -1: none is held. */
  commit = -1;
  /** A follower hears that a trim is committed with the next records, which may end in another. */
  #earlier: Trim | null = null;
  /** The newest run of control records, from its first offset to after its last. */
  controlRun: { from: number; to: number } = { from: 0, to: 0 };

  /** Takes in the record at `offset`; records come in their order. */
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

  /** Below where nothing is read any more, if the records below `settled` are there to stay. */
  hiddenBelow(settled: number): number {
    const trim = [this.trim, this.#earlier].find((each) => each !== null && each.offset < settled);
    return trim?.before ?? 0;
  }

  /** The log begins at `base` now. */
  forgetBelow(base: number): void {
    if (this.commit < base) this.commit = -1;
    if (this.trim !== null && this.trim.offset < base) this.trim = this.#earlier = null;
  }
}
