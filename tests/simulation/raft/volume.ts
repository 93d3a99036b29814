// A model of a member's journal: the result of applying its durable records. After a power loss
// during a write, only a prefix of that write's records is present.

import type { Entry, JournalRecord, Position, Restored, Snapshot } from "@felix/raft";

/** The durable state of one member. A wiped member gets a new `Volume`. */
export class Volume {
  term = 0;
  vote = 0;
  voteWithheld = false;
  commitHint = 0;
  snapshot: Snapshot | null = null;
  before: Position = { index: 0, term: 0 };
  entries: Entry[] = [];

  constructor(readonly journalId: string, records: readonly JournalRecord[]) {
    for (const record of records) this.add(record);
  }

  get last(): number {
    return this.before.index + this.entries.length;
  }

  /** Term of the entry at `index`, if it is in the log or directly precedes it. */
  termAt(index: number): number | null {
    if (index === this.before.index) return this.before.term;
    return this.entries[index - this.before.index - 1]?.term ?? null;
  }

  /** Applies a record that became durable. */
  add(record: JournalRecord): void {
    switch (record.kind) {
      case "entry":
        this.entries.push(record.entry);
        break;
      case "truncate":
        this.entries.length = record.from - this.before.index - 1;
        break;
      case "hard_state":
        this.term = record.term;
        this.vote = record.vote;
        break;
      case "commit_hint":
        this.commitHint = record.index;
        break;
      case "snapshot":
        this.#addSnapshot(record.snapshot);
        break;
      case "purge":
        this.entries.splice(0, record.upTo.index - this.before.index);
        this.before = record.upTo;
        break;
      case "vote_withheld":
        this.voteWithheld = record.withheld;
        break;
      case "genesis":
        break;
    }
  }

  /** The state that a restart recovers. */
  restored(): Restored {
    const { journalId, term, vote, voteWithheld, commitHint, snapshot, before } = this;
    const entries = [...this.entries];
    return {
      journalId,
      genesis: null,
      term,
      vote,
      voteWithheld,
      commitHint,
      snapshot,
      before,
      entries,
    };
  }

  #addSnapshot(snapshot: Snapshot): void {
    const { index, term } = snapshot;
    if (this.termAt(index) !== term) {
      this.entries = [];
      this.before = { index, term };
    }
    this.snapshot = snapshot;
  }
}
