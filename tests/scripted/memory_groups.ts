// In-memory consumer groups for the test broker: a minimal implementation of claims, cursor and
// dead letters (spec/semantics.md §8). A `MemoryGroup` is one shard of a group.

import type { GroupPollMessage, Message } from "@felix/wire";
import type { BrokerStream } from "./broker_stream.ts";

export type GroupMessage = Extract<
  Message,
  { type: `group_${string}`; group: string; shard: number }
>;

/** Whether `MemoryGroups` serves a message. */
export function isGroupMessage(message: Message): message is GroupMessage {
  return "group" in message && /^group_(?!configure)/.test(message.type);
}

interface RecordState {
  untilMs: number;
  /** True for a claim; false for a record that waits out the delay of a nack. */
  readonly claimed: boolean;
  readonly consumer: string | undefined;
  readonly stream: BrokerStream | null;
}

export class MemoryGroup {
  /** All records below this offset are finished. */
  committed = 0;
  /** Whether the group's start position has been set. */
  placed = false;
  /** Delivery count of each unfinished record, by offset. */
  readonly attempts: Map<number, number> = new Map();
  /** Claims and delayed nacks by offset. */
  readonly states: Map<number, RecordState> = new Map();
  /** Offsets of finished records at or above `committed`. */
  readonly ahead: Set<number> = new Set();
  /** Dead-lettered records. */
  readonly dead: Set<number> = new Set();
  /** Redriven records, delivered again although the cursor is past them. */
  readonly redriven: Set<number> = new Set();

  /** Expires every claim immediately. */
  lapse(): void {
    for (const claim of this.states.values()) claim.untilMs = 0;
  }

  isFinished(offset: number): boolean {
    return (offset < this.committed || this.ahead.has(offset)) && !this.redriven.has(offset);
  }

  finish(offset: number): void {
    this.states.delete(offset);
    this.attempts.delete(offset);
    this.redriven.delete(offset);
    if (offset >= this.committed) this.ahead.add(offset);
    while (this.ahead.delete(this.committed)) this.committed++;
  }

  /** Yields the offsets that a poll can claim, lowest first. */
  *available(tail: number): Iterable<number> {
    const nowMs = performance.now();
    const offsets = [...this.redriven].sort((a, b) => a - b);
    for (let offset = this.committed; offset < tail; offset++) offsets.push(offset);
    for (const offset of offsets) {
      if (this.isFinished(offset)) continue;
      if ((this.states.get(offset)?.untilMs ?? 0) <= nowMs) yield offset;
    }
  }
}

export class MemoryGroups {
  /** Claim duration in milliseconds if a poll does not specify one. */
  visibilityMs = 30_000;
  /** Upper limit of a claim's duration, in milliseconds. */
  maxVisibilityMs = Infinity;
  /** Deliveries after which a record is dead-lettered. */
  maxAttempts = 5;
  readonly #groups = new Map<string, MemoryGroup>();
  readonly #records: (stream: string, shard: number) => readonly Uint8Array[] | undefined;

  /** `records` looks up the records of a stream's shard. */
  constructor(records: (stream: string, shard: number) => readonly Uint8Array[] | undefined) {
    this.#records = records;
  }

  group(stream: string, name: string, shard = 0): MemoryGroup {
    const key = JSON.stringify([stream, name, shard]);
    let group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, group = new MemoryGroup());
    return group;
  }

  async serve(stream: BrokerStream, message: GroupMessage): Promise<void> {
    const records = this.#records(message.stream, message.shard);
    if (records === undefined) return stream.refuse("not_found", "retry_after", "no such stream");
    const group = this.group(message.stream, message.group, message.shard);
    if (message.type === "group_poll") return await this.#poll(stream, message, group, records);
    if ("offset" in message) return this.#settle(stream, message, group, records.length);
    const { request_id } = message;
    switch (message.type) {
      case "group_dead_letters": {
        const offsets = [...group.dead].sort((a, b) => a - b).map(BigInt);
        return stream.send({ type: "group_dead_letter_list", offsets, request_id });
      }
      case "group_seek": {
        const { start, if_new } = message;
        const moved = !if_new || (group.committed === 0 && group.attempts.size === 0);
        if (moved) {
          group.placed = true;
          group.committed = start === "earliest"
            ? 0
            : start === "latest"
            ? records.length
            : Number(start.offset);
          for (const part of [group.states, group.attempts, group.ahead]) part.clear();
        }
        const offset = BigInt(group.committed);
        return stream.send({ type: "group_position", offset, moved, request_id });
      }
      case "group_describe":
        return stream.send({
          type: "group_info",
          ...(group.committed === 0 && !group.placed ? {} : { committed: BigInt(group.committed) }),
          tail: BigInt(records.length),
          in_flight: BigInt(group.states.size),
          owed: BigInt(group.attempts.size - group.states.size),
          dead_letters: BigInt(group.dead.size),
          request_id,
        });
      case "group_delete": {
        const key = JSON.stringify([message.stream, message.group, message.shard]);
        const existed = group.committed + group.attempts.size > 0;
        this.#groups.delete(key);
        return stream.send({ type: "group_deleted", existed, request_id });
      }
    }
  }

  async #poll(
    stream: BrokerStream,
    message: GroupPollMessage,
    group: MemoryGroup,
    records: readonly Uint8Array[],
  ): Promise<void> {
    const { request_id, consumer } = message;
    const endMs = performance.now() + Number(message.wait_ms);
    if (message.reclaim) {
      for (const claim of group.states.values()) {
        const older = claim.stream?.connection !== stream.connection;
        if (claim.claimed && older && claim.consumer === consumer) claim.untilMs = 0;
      }
    }
    for (;;) {
      const offsets = this.#claim(stream, message, group, records.length);
      const leftMs = endMs - performance.now();
      if (offsets.length === 0 && leftMs > 0 && !stream.connection.ended) {
        await pause(stream, Math.min(leftMs, 5));
        continue;
      }
      return stream.send({
        type: "group_records",
        records: offsets.map((offset) => ({
          offset: BigInt(offset),
          payload: records[offset]!,
          attempts: group.attempts.get(offset)!,
          skipped_before: 0n,
        })),
        request_id,
      });
    }
  }

  #claim(
    stream: BrokerStream,
    message: GroupPollMessage,
    group: MemoryGroup,
    tail: number,
  ): number[] {
    // A disconnected client claims nothing.
    if (stream.connection.ended) return [];
    const wantedMs = Number(message.visibility_ms) || this.visibilityMs;
    const holdMs = Math.min(wantedMs, this.maxVisibilityMs);
    const claimed: number[] = [];
    for (const offset of group.available(tail)) {
      if (claimed.length >= message.max_records) break;
      const attempts = group.attempts.get(offset) ?? 0;
      if (attempts >= this.maxAttempts) {
        group.dead.add(offset);
        group.finish(offset);
        continue;
      }
      group.attempts.set(offset, attempts + 1);
      const untilMs = performance.now() + holdMs;
      group.states.set(offset, { untilMs, claimed: true, consumer: message.consumer, stream });
      claimed.push(offset);
    }
    return claimed;
  }

  #settle(
    stream: BrokerStream,
    message: Extract<GroupMessage, { offset: bigint }>,
    group: MemoryGroup,
    tail: number,
  ): void {
    const { request_id } = message;
    const offset = Number(message.offset);
    const claim = group.states.get(offset);
    const named = "attempts" in message ? message.attempts : 0;
    const stands = claim !== undefined && claim.claimed && claim.untilMs > performance.now() &&
      group.attempts.get(offset) === named;
    const invalid = (text: string): void => stream.refuse("invalid_request", "fatal", text);
    if (offset >= tail) return invalid("beyond the log");
    switch (message.type) {
      case "group_ack":
        group.finish(offset);
        break;
      case "group_nack": {
        if (group.isFinished(offset)) break;
        if (named !== 0 && !stands) return stream.refuse("stale_claim", "fatal");
        const untilMs = performance.now() + Number(message.delay_ms);
        group.states.set(offset, { untilMs, claimed: false, consumer: undefined, stream: null });
        break;
      }
      case "group_extend": {
        if (!stands) return stream.refuse("stale_claim", "fatal");
        const grantedMs = Math.min(Number(message.extend_ms), this.maxVisibilityMs);
        claim.untilMs = performance.now() + grantedMs;
        const visible_ms = BigInt(grantedMs);
        return stream.send({ type: "group_extended", visible_ms, request_id });
      }
      case "group_dead_letter":
        if (group.isFinished(offset)) return invalid("finished already");
        group.dead.add(offset);
        group.finish(offset);
        break;
      case "group_discard":
      case "group_redrive":
        if (!group.dead.delete(offset)) return invalid("not a dead letter");
        if (message.type === "group_redrive") group.redriven.add(offset);
        break;
    }
    stream.send({ type: "cache_ok", request_id });
  }
}

/** Waits for `delayMs`, or until the client disconnects. */
async function pause(stream: BrokerStream, delayMs: number): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const passed = new Promise<void>((resolve) => timer = setTimeout(resolve, delayMs));
  await Promise.race([passed, stream.connection.connection.closed]);
  clearTimeout(timer);
}
