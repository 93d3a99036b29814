// Wraps a state machine with exactly-once application, a replicated clock and the group's
// compatibility level (the version of its command set). A command that this build does not support
// halts it and is never skipped (spec/raft.md §8.2, §8.3, §9.5).

import { openEnvelope } from "./envelope.ts";
import type { Remembered, SavedSessions } from "./sessions.ts";
import { Sessions } from "./sessions.ts";
import type { StateMachine } from "./state_machine.ts";

/** Size of the length prefix of a snapshot's JSON header (sessions, clock, level). */
const PREFIX_BYTES = 4;

interface SavedState {
  readonly clock_ms: number;
  readonly level: number;
  readonly sessions: SavedSessions;
}

/** The state that every member has after the same entries. */
export class ReplicatedState {
  readonly #machine: StateMachine;
  readonly #sessions = new Sessions();
  /** The latest timestamp of any applied command, in milliseconds since 1970. */
  clockMs = 0;
  /** The group's compatibility level: commands that need at most this level may be proposed. */
  level = 1;
  /** Number of duplicate commands that were not reapplied. */
  repeated = 0;

  constructor(machine: StateMachine) {
    this.#machine = machine;
  }

  /** The highest level to which the applied state lets the group rise. */
  get maxLevel(): number {
    return this.#machine.maxGroupLevel ?? this.#machine.level;
  }

  /** Applies the command in `data`; returns `null`, changing nothing, if it needs a newer build. */
  apply(data: Uint8Array, index: number): Remembered | null {
    const { kind, level, client, sequence, done, nowMs, command } = openEnvelope(data);
    if (level > this.#machine.level) return null;
    this.clockMs = Math.max(this.clockMs, nowMs);
    if (kind === "raise_level") {
      this.level = Math.max(this.level, level);
      return { kind: "applied" };
    }
    const known = this.#sessions.recall(client, sequence);
    if (known !== null) {
      this.repeated++;
      return known;
    }
    const answer = this.#machine.apply(command, { index, nowMs: this.clockMs, level });
    this.#sessions.remember(client, sequence, answer, index);
    this.#sessions.release(client, done);
    return { kind: "answer", answer };
  }

  /** Serializes the state in chunks; nothing may be applied until the last one is consumed. */
  *save(): Iterable<Uint8Array> {
    const { clockMs, level } = this;
    const saved: SavedState = { clock_ms: clockMs, level, sessions: this.#sessions.save() };
    const own = new TextEncoder().encode(JSON.stringify(saved));
    const prefix = new Uint8Array(PREFIX_BYTES);
    new DataView(prefix.buffer).setUint32(0, own.length);
    yield prefix;
    yield own;
    yield* this.#machine.save();
  }

  /** Restores the output of `save`; if it needs a newer build, only returns `false`. */
  restore(bytes: Uint8Array): boolean {
    const ownBytes = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
    const end = PREFIX_BYTES + ownBytes;
    const own = JSON.parse(
      new TextDecoder().decode(bytes.subarray(PREFIX_BYTES, end)),
    ) as SavedState;
    if (own.level > this.#machine.level) return false;
    this.clockMs = own.clock_ms;
    this.level = own.level;
    this.#sessions.restore(own.sessions);
    this.#machine.restore(bytes.subarray(end));
    return true;
  }
}
