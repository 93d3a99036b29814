// Stream workload of a campaign, which uses each stream as an append-only list: append with and
// without an idempotent producer, read a range, and subscribe from the start. Every value is
// written once.

import type { FelixClient, IdempotentProducer } from "@felix/client";
import { FelixError, TimeoutError } from "@felix/client/errors";
import type { SeenRecord } from "../../history/entry.ts";
import type { Recorder } from "../../history/recorder.ts";
import { classify, seenIn } from "../replication/noted_calls.ts";
import { CALL_MS, type Caller, recorded } from "./ground.ts";

/**
 * Timeout of an idempotent publish. It outlasts any fault, because replacing a producer that gave
 * up would leave idempotence untested.
 */
const PRODUCER_MS = 20_000;
/** How long a record that is known to exist may take to arrive. */
const RECORD_MS = 2000;
/** Maximum records per read, so that the history grows no faster than the logs. */
const MAX_READ = 256;
/** A timeout that outlasts any injected fault, including recovery. */
const TIMEOUT_MS = 180_000;

const offsetOf = ({ offset }: { readonly offset: bigint | null }) =>
  offset === null ? {} : { offset: Number(offset) };

/** Publishes one record. Returns its offset and the acknowledging broker, or `null` on failure. */
export async function append(
  { name, client, recorder }: Caller,
  list: string,
  value: string,
): Promise<{ readonly offset: number; readonly broker: string | null } | null> {
  const call = { kind: "append", client: name, object: list, shard: 0, value } as const;
  const publish = () => client.stream(list).publish(value, { timeoutMs: CALL_MS });
  const done = await recorded(recorder, call, publish, offsetOf, classify);
  if (done === null) return null;
  const { offset, broker, forwarded } = done.answer;
  return { offset: Number(offset), broker: forwarded ? null : broker };
}

/** One client's idempotent producers, one per stream. A producer is replaced after a failure. */
export class Producers {
  readonly #caller: Caller;
  readonly #open = new Map<string, { producer: IdempotentProducer; name: string; sent: number }>();
  #opened = 0;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /** Publishes one record through the idempotent producer of the stream `list`. */
  async append(list: string): Promise<void> {
    const { recorder } = this.#caller;
    const line = this.#open.get(list) ?? await this.#begin(list);
    if (line === null) return;
    const { producer, name } = line;
    const sequence = line.sent++;
    const value = `${name}-${sequence}`;
    const call = { kind: "append", client: name, object: list, shard: 0, value, sequence } as const;
    const publish = () => producer.publish(value, { timeoutMs: PRODUCER_MS });
    if (await recorded(recorder, call, publish, offsetOf) === null) this.#open.delete(list);
  }

  async #begin(list: string) {
    const { client, name } = this.#caller;
    try {
      const producer = await client.stream(list).producer({ timeoutMs: CALL_MS });
      const line = { producer, name: `${name}.${this.#opened++}`, sent: 0 };
      this.#open.set(list, line);
      return line;
    } catch (error) {
      if (error instanceof FelixError) return null;
      throw error;
    }
  }
}

/** Reads stream `list` from offset 0 or from near `end`, and records the result in the history. */
export async function read({ name, client, recorder, random }: Caller, list: string, end: number) {
  const start = random.chance(0.25) ? 0 : Math.max(0, end - random.below(MAX_READ));
  const call = { kind: "read", client: name, object: list, shard: 0, records: [] } as const;
  const run = () => readFrom(client, list, start);
  await recorded(recorder, call, run, (records) => ({ records }));
}

async function readFrom(client: FelixClient, list: string, start: number): Promise<SeenRecord[]> {
  const options = { start: BigInt(start), timeoutMs: CALL_MS, resumeDeadlineMs: CALL_MS };
  await using subscription = await client.stream(list).subscribe(options);
  const end = Number(subscription.liveOffset);
  const records: SeenRecord[] = [];
  for (let next = start; next < end && records.length < MAX_READ;) {
    const events = await subscription.readBatch(MAX_READ, { timeoutMs: RECORD_MS }).catch(none);
    if (events.length === 0) break;
    records.push(...events.map(seenIn));
    next = records.at(-1)!.offset + 1;
  }
  return records;
}

/** Turns a read timeout into "no more records", since a log's last offsets may hold no record. */
function none(error: unknown): never[] {
  if (error instanceof TimeoutError) return [];
  throw error;
}

/** A subscriber that reads a stream from its start, recorded as one session across faults. */
export class Follower {
  readonly list: string;
  /** Offset after the last delivered record. */
  next = 0;
  readonly #end: () => number;

  /** Subscribes to `list`; `end` returns the offset after its last acknowledged record. */
  constructor(list: string, end: () => number) {
    this.list = list;
    this.#end = end;
  }

  async run(client: FelixClient, recorder: Recorder, signal: AbortSignal): Promise<void> {
    const start = { start: "earliest", shard: 0, resumeDeadlineMs: TIMEOUT_MS } as const;
    await using subscription = await client.stream(this.list).subscribe(start);
    const session = { kind: "handed", client: "subscriber", object: this.list, shard: 0 } as const;
    while (!signal.aborted) {
      const invokedMs = performance.now();
      const events = await subscription.readBatch(100, { signal, timeoutMs: TIMEOUT_MS })
        .catch((error) => {
          // Ignore a timeout if every acknowledged record has arrived: the stream may be idle for
          // long, for example while jobs that crash their workers use up their attempts.
          if (error instanceof TimeoutError && this.next >= this.#end()) return null;
          throw error;
        });
      if (events === null) continue;
      const call = {
        ...session,
        invokedMs,
        completedMs: performance.now(),
        outcome: "ok",
      } as const;
      const from = this.next === 0 ? { from: 0 } : {};
      recorder.note({ ...call, records: events.map(seenIn), ...from });
      this.next = Number(events.at(-1)?.offset ?? this.next - 1) + 1;
    }
  }
}
