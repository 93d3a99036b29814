// Numbers the commands of one process, so that the group applies each once however often it is sent
// (spec/raft.md §8.2).

import type { MemberId } from "../core/entry.ts";
import { sealEnvelope } from "../machine/envelope.ts";
import type { ClientId } from "../machine/envelope.ts";
import { MAX_ANSWERS } from "../machine/sessions.ts";

/** A command in flight. */
export interface Proposal {
  readonly sequence: number;
  /** The command encoded with its client id and sequence number; reused for every retry. */
  readonly sealed: Uint8Array;
}

/** One client session, which assigns sequence numbers to commands. */
export class Proposer {
  readonly #client: ClientId;
  #sequence = 0;
  /** Sequence numbers of unanswered commands, ascending. */
  readonly #open = new Set<number>();

  constructor(member: MemberId, start: number, applied: number) {
    this.#client = { member, start, born: applied };
  }

  /**
   * Whether one more command would push the oldest pending command's response out of the group's
   * session table. If so, the caller must start a new session.
   */
  get isSpent(): boolean {
    const [oldest = this.#sequence] = this.#open;
    return this.#sequence + 1 - oldest >= MAX_ANSWERS;
  }

  /** Assigns the next sequence number to a command and encodes it with its header. */
  begin(command: Uint8Array, level: number): Proposal {
    const sequence = ++this.#sequence;
    this.#open.add(sequence);
    const [oldest = sequence] = this.#open;
    const client = this.#client;
    const numbers = { sequence, done: oldest - 1, nowMs: 0 };
    return {
      sequence,
      sealed: sealEnvelope({ kind: "command", level, client, ...numbers, command }),
    };
  }

  /** Marks a proposal as answered or abandoned. */
  finish({ sequence }: Proposal): void {
    this.#open.delete(sequence);
  }
}
