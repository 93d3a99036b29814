// A model of the operations on a log: every record sequence that it may hold after a crash, and the
// records that it must hold.

import { assert, assertEquals } from "@std/assert";
import type { LogRecord, SegmentLog } from "@felix/storage";

/** The expected records by offset. Each truncation or reset starts an alternative history. */
export class History {
  /** The versions of the log that a crash may leave, each with its payloads from `start` on. */
  #histories: { start: number; payloads: string[] }[] = [{ start: 0, payloads: [] }];
  /** Records below this offset were acknowledged, so they must survive a crash. */
  acknowledged = 0;
  /** The highest offset below which a trim may have removed the log's records. */
  trimmed = 0;

  get #newest() {
    return this.#histories.at(-1)!;
  }

  /** The state that `check` depends on, so that equal crash cases are checked only once. */
  toJSON(): unknown {
    return [this.#histories, this.acknowledged, this.trimmed];
  }

  /** Records payloads that are about to be appended. */
  attempt(payloads: readonly string[]): void {
    this.#newest.payloads.push(...payloads);
  }

  /** Records that all offsets below `next` were acknowledged. */
  acknowledge(next: number): void {
    this.acknowledged = Math.max(this.acknowledged, next);
  }

  /** Notes in the model that the log is about to be truncated at `offset`, or reset to `start`. */
  cut(offset: number, start = this.#newest.start): void {
    const { start: was, payloads } = this.#newest;
    const retained = start === was ? payloads.slice(0, Math.max(0, offset - was)) : [];
    this.#histories.push({ start, payloads: retained });
    this.acknowledged = Math.min(this.acknowledged, offset);
  }

  /** Records that the truncation is durable, which invalidates all earlier histories. */
  cutDone(): void {
    this.#histories = [this.#newest];
  }

  /** Records that the log's head is about to be removed up to `offset`. */
  trim(offset: number): void {
    this.trimmed = Math.max(this.trimmed, offset);
  }

  /** Checks `records`, which begin at `base`, against the model. */
  check(base: number, records: readonly LogRecord[]): void {
    const texts = records.map(({ payload }) => new TextDecoder().decode(payload));
    records.forEach(({ offset }, at) => assertEquals(offset, base + at, "no hole"));
    const possible = this.#histories.some(({ start, payloads }) =>
      base >= start && texts.every((text, at) => payloads[base + at - start] === text) ||
      records.length === 0 && base <= start
    );
    assert(possible, `invented: base ${base}, ${JSON.stringify(texts)}`);
    const end = base + records.length;
    assert(end >= this.acknowledged, `lost: ends at ${end}, acknowledged ${this.acknowledged}`);
    assert(
      records.length === 0 || base <= Math.max(this.trimmed, this.#newest.start),
      `lost its head: begins at ${base}, trimmed to ${this.trimmed}`,
    );
  }
}

/** Every record of a log, read in small pages. */
export async function readAll(log: SegmentLog): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  for (let next = log.base; next < log.readable;) {
    const page = await log.read(next, { maxBytes: 100 });
    assert(page.next > next, "each page advances");
    records.push(...page.records);
    next = page.next;
  }
  return records;
}
