// Orders a member's journal writes and outgoing messages. A message is held until the state it
// depends on is fsynced: always the term and vote, and for an acknowledgement all pending records
// (Raft §5.1 "persistent state"; spec/raft.md §3.1).

import type { JournalRecord } from "./journal_record.ts";
import type { Message } from "./messages.ts";

/** Records to be made durable by one flush. */
export interface Write {
  /** Pass this to `persisted` once the write is durable. */
  readonly sequence: number;
  readonly records: readonly JournalRecord[];
}

/** Buffers records until they are written, and messages until they are safe to send. */
export class Outbox {
  #records: JournalRecord[] = [];
  /** Sequence number of the last journal write taken by the caller; `#durable`: last fsynced. */
  #taken = 0;
  #durable = 0;
  /** Sequence number of the write that holds the newest term and vote. */
  #hardState = 0;
  #held: { readonly after: number; readonly message: Message }[] = [];
  #sendable: Message[] = [];

  /** Whether a write has been taken, and is not fsynced yet. */
  get isWriting(): boolean {
    return this.#taken > this.#durable;
  }

  /** Whether the newest term and vote are not fsynced yet, so that every new message is held. */
  get isHolding(): boolean {
    return this.#hardState > this.#durable;
  }

  /** Adds a record to the next write. */
  save(record: JournalRecord): void {
    if (record.kind === "hard_state") {
      this.#hardState = this.#taken + 1;
      // Of two consecutive hard states in one write, only the newer needs to be persisted.
      if (this.#records.at(-1)?.kind === "hard_state") this.#records.pop();
    }
    this.#records.push(record);
  }

  /** Queues `message` until the term, or with `everything` every saved record, is durable. */
  send(message: Message, after: "term" | "everything"): void {
    const unsaved = this.#records.length > 0 ? this.#taken + 1 : this.#taken;
    const sequence = after === "term" ? this.#hardState : unsaved;
    if (sequence <= this.#durable) this.#sendable.push(message);
    else this.#held.push({ after: sequence, message });
  }

  /** Returns the next write; `null` if nothing is pending or a write is in flight. */
  takeWrite(): Write | null {
    if (this.#records.length === 0 || this.isWriting) return null;
    const records = this.#records;
    this.#records = [];
    return { sequence: ++this.#taken, records };
  }

  /** Marks write `sequence` as fsynced and releases the messages that waited for it. */
  persisted(sequence: number): void {
    this.#durable = sequence;
    const held = this.#held;
    this.#held = [];
    for (const entry of held) {
      if (entry.after <= sequence) this.#sendable.push(entry.message);
      else this.#held.push(entry);
    }
  }

  /** Returns the messages that are ready to send, in order. */
  takeMessages(): Message[] {
    const messages = this.#sendable;
    if (messages.length > 0) this.#sendable = [];
    return messages;
  }
}
