// A cluster for tests of stream mirrors: logs and saved values in memory, with the errors of a real
// client. A test changes it directly, as retention, a failover or an operator would.

import { decodeRecordBlock, type StreamRecord } from "@felix/wire";
import { CursorError, NotFoundError, OffsetMismatchError } from "@felix/client";
import { fromUtf8 } from "@felix/client/internal";
import { SYSTEM_CLOCK } from "../cluster.ts";
import type {
  Caveat,
  Group,
  MirrorCluster,
  MirrorStream,
  Place,
  SavedValues,
  ShardLog,
} from "../cluster.ts";

const about = { message: "refused by the test's cluster", operation: "test" };
const WAIT_STEP_MS = 100;

export class MemoryLog {
  /** By offset; `null` for an offset that holds no record. */
  readonly slots: (StreamRecord | null)[] = [];
  oldest = 0;
  /** The offset up to which pages have been read. */
  readEnd = 0;
  /** The offset at which each leader after the first began. */
  readonly #starts: number[] = [];

  constructor(readonly incarnation = 1) {}

  get logId(): string {
    return `${this.incarnation}.${this.#starts.length}`;
  }

  get records(): StreamRecord[] {
    return this.slots.slice(this.oldest).filter((slot) => slot !== null);
  }

  get texts(): string[] {
    return this.records.map(({ payload }) => fromUtf8(payload));
  }

  add(payload: Uint8Array, block?: Uint8Array): void {
    const offset = BigInt(this.slots.length);
    const timestamp_micros = BigInt(Date.now()) * 1000n;
    this.slots.push({ offset, payload, timestamp_micros, ...block && { block } });
  }

  publish(...texts: readonly string[]): void {
    for (const text of texts) this.add(new TextEncoder().encode(text));
  }

  /** A new leader that has the offsets below `end` begins, which takes an offset. */
  failOver(end = this.slots.length): void {
    this.slots.length = end;
    this.readEnd = Math.min(this.readEnd, end);
    this.#starts.push(end);
    this.slots.push(null);
  }

  /** Whether `place` is a place in this log. */
  has(place: Place): boolean {
    try {
      this.check(place);
      return true;
    } catch {
      return false;
    }
  }

  /** Fails unless `place` is a place in this log. */
  check({ next, logId }: Place): void {
    const [incarnation, generation] = (logId || this.logId).split(".").map(Number);
    if (incarnation !== this.incarnation) {
      throw new NotFoundError({ ...about, detail: { reason: "recreated" } });
    }
    const end = Math.min(this.slots.length, ...this.#starts.slice(generation));
    if (next > end) throw cursorError("cursor_in_future", next, end);
  }
}

function cursorError(code: "cursor_in_future" | "cursor_too_old", at: number, available: number) {
  return new CursorError(code, { ...about, requested: BigInt(at), available: BigInt(available) });
}

function matches({ block }: StreamRecord, filter: string): boolean {
  const key = block && decodeRecordBlock(block).key;
  const pattern = filter.replaceAll(".", "\\.").replaceAll("*", "[^.]+").replace(">", ".+");
  return key !== undefined && new RegExp(`^${pattern}$`).test(fromUtf8(key));
}

export class MemoryCluster implements MirrorCluster {
  readonly streams = new Map<string, MemoryLog[]>();
  readonly values = new Map<string, { text: string; version: bigint }>();
  groups: Group[] = [];
  hidesGroups = false;
  caveats: Caveat[] = [];
  /** Runs before each request, and may fail or delay it. `appended` follows a write. */
  before: (request: string, shard?: number) => void | Promise<void> = () => {};
  #incarnations = 0;

  readonly saved: SavedValues = {
    names: () => this.#ask("names", () => [...this.values.keys()]),
    get: (name) => this.#ask("get", () => this.values.get(name) ?? null),
    putIf: (name, text, version) =>
      this.#ask("putIf", () => {
        if ((this.values.get(name)?.version ?? "absent") !== version) return false;
        this.values.set(name, { text, version: version === "absent" ? 1n : version + 1n });
        return true;
      }),
  };

  /** Creates or recreates a stream, and returns its first shard. */
  create(name: string, shards = 1): MemoryLog {
    const incarnation = ++this.#incarnations;
    this.streams.set(name, Array.from({ length: shards }, () => new MemoryLog(incarnation)));
    return this.log(name);
  }

  log(name: string, shard = 0): MemoryLog {
    const log = this.streams.get(name)?.[shard];
    if (log === undefined) throw new NotFoundError({ ...about, retryable: true });
    return log;
  }

  stream(name: string, signal = new AbortController().signal): MirrorStream {
    const routing = () =>
      this.#ask("routing", () => {
        this.log(name);
        return { shards: this.streams.get(name)?.length ?? 0, mapping: "modulo" } as const;
      });
    return {
      routing,
      create: (shards) => {
        if (!this.streams.has(name)) this.create(name, shards);
        return routing();
      },
      shard: (index) => this.#shard(name, index, signal),
      groups: () =>
        this.#ask(
          "groups",
          () => ({ groups: [...this.groups], kafkaGroups: [], isPartial: this.hidesGroups }),
        ),
      startGroup: (group) =>
        this.#ask("startGroup", () => {
          const kept = this.groups.find(({ name }) => name === group.name);
          if (kept === undefined) this.groups.push(group);
          return Object.entries((kept ?? group).next).map(([shard, offset]) => {
            return { shard: Number(shard), offset: BigInt(offset), moved: kept === undefined };
          });
        }),
      caveats: () => this.#ask("caveats", () => this.caveats),
    };
  }

  #shard(name: string, shard: number, signal: AbortSignal): ShardLog {
    const ask = <Result>(request: string, answer: (log: MemoryLog) => Result) =>
      this.#ask(request, () => answer(this.log(name, shard)), shard);
    return {
      oldest: () => ask("oldest", (log) => log.oldest),
      read: (from, { maxRecords, end = Infinity, subjects }) =>
        ask("read", (log) => {
          log.check(from);
          if (from.next < log.oldest) throw cursorError("cursor_too_old", from.next, log.oldest);
          const records: StreamRecord[] = [];
          let { next } = from;
          while (next < Math.min(end, log.slots.length) && records.length < maxRecords) {
            const slot = log.slots[next++];
            if (!slot) continue;
            if (subjects?.some((filter) => matches(slot, filter)) ?? true) records.push(slot);
          }
          log.readEnd = Math.max(log.readEnd, next);
          return { records, next, logId: log.logId };
        }),
      tail: (from = { next: 0, logId: "" }) =>
        ask("tail", (log) => {
          log.check(from);
          const record = log.records.findLast(({ offset }) => offset >= from.next);
          return { next: log.slots.length, logId: log.logId, record };
        }),
      append: async (at, { payloads, blocks }) => {
        await ask("append", (log) => {
          log.check(at);
          const tail = BigInt(log.slots.length);
          if (tail !== BigInt(at.next)) throw new OffsetMismatchError({ ...about, tail });
          payloads.forEach((payload, index) => log.add(payload, blocks[index]));
        });
        await this.before("appended", shard);
      },
      waitForRecord: async (next, maxMs) => {
        const log = this.log(name, shard);
        const isIdle = () => this.log(name, shard) === log && log.slots.length === next;
        for (let ms = 0; ms < maxMs && isIdle() && !signal.aborted; ms += WAIT_STEP_MS) {
          await SYSTEM_CLOCK.sleep(WAIT_STEP_MS, signal);
        }
      },
    };
  }

  async #ask<Result>(request: string, answer: () => Result, shard?: number): Promise<Result> {
    await this.before(request, shard);
    return answer();
  }
}
