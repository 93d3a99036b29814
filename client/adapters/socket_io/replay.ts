// Reads the events that recovering sockets have missed (spec/client.md §20). Rule: sockets that
// return together share one pass over the log, and each gets all of its events or none.

import { type CallGuard, guarded } from "../../call/call_guard.ts";
import { CursorError } from "../../errors/classes.ts";
import type { StreamHandle } from "../../stream/stream_handle.ts";
import { BUDGET_BYTES, cursorOf, type Message, messageIn, OPERATION } from "./log.ts";

/** Socket.IO's number for a broadcast between servers. */
export const BROADCAST = 3;
/** Socket.IO's number for an event packet. */
export const EVENT = 2;
export const REPLAY_TIMEOUT_MS = 10_000;

/** What a socket has missed: its events after `cursor`, which is at `offset`, and before `end`. */
interface Missed {
  readonly namespace: string;
  readonly rooms: readonly string[];
  readonly cursor: string;
  readonly offset: bigint;
  readonly end: bigint;
}

interface Replay extends Missed {
  readonly events: unknown[][];
  bytes: number;
  resolve(events: unknown[][] | null): void;
  reject(error: unknown): void;
}

/** Whether `message` is an event that a socket in `rooms` gets when it recovers. */
export function isReplayed({ type, data }: Message, rooms: readonly string[]): boolean {
  const { packet, opts, requestId } = data ?? {};
  if (type !== BROADCAST || packet?.type !== EVENT || opts === undefined) return false;
  if ((requestId ?? packet.id ?? opts.flags?.volatile) !== undefined) return false;
  const isIn = (room: string): boolean => rooms.includes(room);
  return (opts.rooms.length === 0 || opts.rooms.some(isIn)) && !opts.except.some(isIn);
}

/** Returns a function that reads a socket's events; it resolves to `null` if some are missing. */
export function replayer(stream: StreamHandle): (missed: Missed) => Promise<unknown[][] | null> {
  const waiting: Replay[] = [];
  let last: Promise<void> = Promise.resolve();
  const pass = async (): Promise<void> => {
    const replays = waiting.splice(0).sort((a, b) => Number(b.offset - a.offset));
    await guarded(OPERATION, {}, REPLAY_TIMEOUT_MS, async (guard) => {
      const rest = [...replays];
      while (rest.length > 0) await scan(stream, rest, guard);
    }).catch((error) => replays.forEach(({ reject }) => reject(error)));
  };
  return (missed) =>
    new Promise((resolve, reject) => {
      const count = waiting.push({ ...missed, events: [], bytes: 0, resolve, reject });
      if (count === 1) last = last.then(pass);
    });
}

/**
 * Serves the last of `rest`, which has the lowest offset, and those whose offsets it passes. The
 * record at a cursor must be the one that it names, which that of a forged cursor or of a deleted
 * stream is not.
 */
async function scan(stream: StreamHandle, rest: Replay[], guard: CallGuard): Promise<void> {
  const first = rest.at(-1)!;
  const started: Replay[] = [];
  /** By room; `null` has them all. */
  const members = new Map<string | null, Replay[]>();
  let { offset: from, end } = first;
  try {
    while (from < end) {
      const { records, next } = await stream.read({ shard: 0, from, end, signal: guard.signal });
      for (const { offset, payload } of records) {
        const envelope = messageIn(payload);
        const cursor = cursorOf(offset, envelope?.id ?? "");
        const message = envelope?.value;
        const rooms = message?.data?.opts?.rooms;
        const groups = (rooms?.length ? rooms : [null]).map((room) => members.get(room) ?? []);
        for (const replay of groups.length > 1 ? new Set(groups.flat()) : groups[0]!) {
          if (message?.nsp !== replay.namespace || offset >= replay.end) continue;
          if (!isReplayed(message, replay.rooms)) continue;
          if ((replay.bytes += payload.length) > BUDGET_BYTES) replay.resolve(null);
          else replay.events.push([...message.data!.packet!.data, cursor]);
        }
        while (rest.length > 0 && rest.at(-1)!.offset <= offset) {
          const replay = rest.pop()!;
          if (replay.cursor !== cursor) {
            replay.resolve(null);
            continue;
          }
          started.push(replay);
          if (replay.end > end) end = replay.end;
          for (const room of [null, ...replay.rooms]) {
            if (!members.get(room)?.push(replay)) members.set(room, [replay]);
          }
        }
      }
      if (started.length === 0 || next <= from) break;
      from = next;
    }
  } catch (error) {
    if (!(error instanceof CursorError)) throw error;
  }
  while (rest.at(-1)?.offset === first.offset) rest.pop()!.resolve(null);
  for (const replay of started) replay.resolve(from >= replay.end ? replay.events : null);
}
