// The truth of the mirror model: which records the source has had, and in which order. It judges
// the target by payloads alone, and so shares no code with a relay.

import { decodeRecordBlock, encodeRecordBlock, shardForKey } from "@felix/wire";
import type { RecordHeader, StreamRecord } from "@felix/wire";
import { fromUtf8, toBytes } from "@felix/client/internal";
import type { Position } from "../state.ts";
import type { MemoryLog } from "./memory_cluster.ts";

/** A broken promise. `rule` names its kind. */
export class Violation extends Error {
  constructor(readonly rule: string, detail: string) {
    super(`${rule}: ${detail}`);
  }
}

/** What a mirror selects. A subject is `KIND.KEY`, and its second token routes it. */
export interface Selection {
  readonly sourceShards: number;
  readonly shards: number;
  /** The kinds of subjects that are copied. */
  readonly kinds: readonly string[];
}

/** A record that was published to a source. */
export interface Published {
  readonly name: string;
  readonly log: MemoryLog;
  readonly offset: number;
  readonly timeMs: number;
  readonly headers: readonly RecordHeader[];
  /** The record before it when it was published. */
  readonly previous: Published | undefined;
  /** The shard of the target that must get it; `null` if it is left out. */
  readonly shard: number | null;
  /** Whether the source's group has finished it. */
  isFinished: boolean;
}

export class Judge {
  readonly #selection: Selection;
  /** By payload. */
  readonly #published = new Map<string, Published>();
  readonly #checked = new WeakSet<StreamRecord>();

  constructor(selection: Selection) {
    this.#selection = selection;
  }

  publish(logs: readonly MemoryLog[], kind: string, key: string, headers: RecordHeader[]): string {
    const { sourceShards, shards, kinds } = this.#selection;
    const routingKey = toBytes(key, "key");
    const log = logs[shardForKey(routingKey, sourceShards)]!;
    const name = `r${this.#published.size}`;
    const offset = log.slots.length;
    const previous = this.recordsOf(log).at(-1);
    const shard = kinds.includes(kind) ? shardForKey(routingKey, shards) : null;
    const record = { name, log, offset, timeMs: Date.now(), headers, previous, shard };
    this.#published.set(name, { ...record, isFinished: false });
    const block = encodeRecordBlock({ key: toBytes(`${kind}.${key}`, "subject"), headers });
    log.add(toBytes(name, "payload"), block);
    return `${name}@${offset}->${shard}`;
  }

  /** The published record that a stored one is, or is a copy of. */
  originalOf(record: StreamRecord | null | undefined): Published | undefined {
    return record ? this.#published.get(fromUtf8(record.payload)) : undefined;
  }

  /** The originals of a log's records, including those that retention has removed. */
  recordsOf(log: MemoryLog): Published[] {
    return log.slots.flatMap((slot) => this.originalOf(slot) ?? []);
  }

  /**
   * Checks the copies that a write has added to `target`. With `mayRepeat`, the first need not
   * follow a copy that the target has removed.
   */
  checkWrite(target: MemoryLog, shard: number, skipsGaps: boolean, mayRepeat: boolean): void {
    let before: Published | undefined;
    let foreign: number | null = null;
    const repeatable = new Set<Published>();
    for (const [offset, record] of target.slots.entries()) {
      if (record === null) continue;
      const isRemoved = offset < target.oldest;
      const original = this.originalOf(record);
      if (original === undefined) {
        if (!isRemoved) foreign = offset;
        continue;
      }
      if (!this.#checked.has(record)) {
        this.#checked.add(record);
        checkOrder(original, before, shard, skipsGaps, repeatable);
        if (foreign !== null) {
          throw new Violation("written after a foreign record", `${original.name} at ${offset}`);
        }
        checkHeaders(original, record);
      }
      if (isRemoved && mayRepeat) repeatable.add(original);
      before = isRemoved && mayRepeat ? undefined : original;
    }
  }

  /** The first record of `source` that `target` lacks, of those published before `untilMs`. */
  firstMissing(source: MemoryLog, target: MemoryLog, shard: number, untilMs = Infinity) {
    const copies = new Set(this.recordsOf(target));
    return this.recordsOf(source).find((record) =>
      record.shard === shard && record.timeMs < untilMs && !isRemoved(record) && !copies.has(record)
    );
  }

  /** The reasons for which a relay that looks at these logs now may stop. */
  reasonsToStop(source: MemoryLog, target: MemoryLog, saved: Position | null): string[] {
    const position = saved !== null && target.has(saved.target) ? saved : null;
    const newest = target.records.at(-1);
    const copied = this.originalOf(newest);
    const reasons = [];
    if (newest !== undefined && copied === undefined) reasons.push("target_written");
    // A position from before the newest copy says nothing of the records after that copy.
    const hasNewest = position !== null && position.target.next > Number(newest?.offset ?? -1);
    const next = Math.max(hasNewest ? position.source.next : 0, (copied?.offset ?? -1) + 1);
    if (source.oldest > next) reasons.push("gap");
    const hasRemoved = target.oldest > (position?.target.next ?? 0);
    if (newest === undefined && hasRemoved) reasons.push("position_lost");
    return reasons;
  }
}

function isRemoved({ log, offset }: Published): boolean {
  return offset < log.oldest;
}

/** A copy follows the copy of the selected record before it, unless a gap may be passed. */
function checkOrder(
  original: Published,
  before: Published | undefined,
  shard: number,
  skipsGaps: boolean,
  repeatable: ReadonlySet<Published>,
): void {
  const detail = `${original.name} follows ${before?.name ?? "nothing"} in shard ${shard}`;
  if (original.shard !== shard) throw new Violation("not selected", detail);
  const between = [];
  for (let record = original.previous; record !== before; record = record.previous) {
    if (record === undefined) {
      const isRepeated = original.log === before?.log && original.offset <= before.offset;
      throw new Violation(isRepeated ? "copied twice" : "spliced", detail);
    }
    if (record.shard === shard && !repeatable.has(record)) between.push(record);
  }
  const mayPassGap = skipsGaps || before === undefined;
  const skipped = between.find((record) => !mayPassGap || !isRemoved(record));
  if (skipped !== undefined) throw new Violation("skipped", `${detail}, without ${skipped.name}`);
}

function checkHeaders({ name, headers }: Published, { block }: StreamRecord): void {
  const copied = block === undefined ? [] : decodeRecordBlock(block).headers.slice(0, -1);
  const text = (all: readonly RecordHeader[]) => all.map(({ value }) => fromUtf8(value)).join();
  if (text(copied) !== text(headers)) throw new Violation("headers changed", name);
}
