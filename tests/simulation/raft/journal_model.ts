// A reference model of the journal, and a generator of random member histories to fill it: entries,
// conflicts, votes, local and received snapshots, and purges. Deterministic for a seed.

import { encodeSnapshot, snapshotBody } from "@felix/raft";
import type { Entry, JournalRecord, Position, Restored } from "@felix/raft";
import { Random } from "../random.ts";

/** A journal's content with entry data as text, so that models can be compared as JSON. */
export interface Model {
  readonly term: number;
  readonly vote: number;
  readonly withheld: boolean;
  readonly genesis: string | null;
  readonly hint: number;
  readonly snapshot: readonly [index: number, term: number, state: string] | null;
  readonly before: readonly [index: number, term: number];
  readonly entries: readonly (readonly [index: number, term: number, data: string])[];
}

export const EMPTY: Model = {
  term: 0,
  vote: 0,
  withheld: false,
  genesis: null,
  hint: 0,
  snapshot: null,
  before: [0, 0],
  entries: [],
};

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const bytes = (data: string) => new TextEncoder().encode(data);
const seen = ({ index, term, data }: Entry) => [index, term, text(data)] as const;

export function modelOf(restored: Restored): Model {
  const { term, vote, voteWithheld, genesis, commitHint, snapshot, before, entries } = restored;
  return {
    term,
    vote,
    withheld: voteWithheld,
    genesis,
    hint: commitHint,
    snapshot: snapshot && [snapshot.index, snapshot.term, text(snapshotBody(snapshot))],
    before: [before.index, before.term],
    entries: entries.map(seen),
  };
}

/** The model after one more record. */
export function after(model: Model, record: JournalRecord): Model {
  const upTo = (index: number) => model.entries.filter((entry) => entry[0] <= index);
  const behind = (index: number) => model.entries.filter((entry) => entry[0] > index);
  switch (record.kind) {
    case "entry":
      return { ...model, entries: [...model.entries, seen(record.entry)] };
    case "truncate":
      return { ...model, entries: upTo(record.from - 1) };
    case "hard_state":
      return { ...model, term: record.term, vote: record.vote };
    case "commit_hint":
      return { ...model, hint: Math.max(model.hint, record.index) };
    case "purge": {
      const { index, term } = record.upTo;
      return { ...model, before: [index, term], entries: behind(index) };
    }
    case "genesis":
      return { ...model, genesis: record.hash };
    case "vote_withheld":
      return { ...model, withheld: record.withheld };
    case "snapshot": {
      const { index, term } = record.snapshot;
      const snapshot = [index, term, text(snapshotBody(record.snapshot))] as const;
      if (termAt(model, index) === term) return { ...model, snapshot };
      return { ...model, snapshot, before: [index, term], entries: [] };
    }
  }
}

function termAt({ before, entries }: Model, index: number): number | undefined {
  return index === before[0] ? before[1] : entries.find((entry) => entry[0] === index)?.[1];
}

/** Numbers from 0 to `below - 1`, the same for the same seed. */
export type Chance = (below: number) => number;

export function chanceOf(seed: number): Chance {
  const random = new Random(seed);
  return (below) => random.below(below);
}

/** Generates the journal writes of a random Raft member. */
export class Member {
  /** Entries up to this index are committed, and so never truncated. */
  #commit: number;

  constructor(readonly chance: Chance, public model: Model) {
    this.#commit = Math.max(model.hint, model.snapshot?.[0] ?? 0);
  }

  /** Generates the journal records of one write, for one to three random Raft events. */
  next(): JournalRecord[] {
    const records: JournalRecord[] = [];
    for (let left = 1 + this.chance(3); left > 0; left--) {
      for (const record of this.#happen()) {
        records.push(record);
        this.model = after(this.model, record);
      }
    }
    return records;
  }

  get #last(): number {
    return this.model.before[0] + this.model.entries.length;
  }

  #happen(): JournalRecord[] {
    const { chance, model } = this;
    const { term, vote } = model;
    const last = this.#last;
    if (term === 0) return [{ kind: "hard_state", term: 1, vote: 0 }];
    this.#commit += chance(last - this.#commit + 1);
    const commit = this.#commit;
    switch (chance(10)) {
      case 0:
        return [{ kind: "hard_state", term: term + 1, vote: chance(4) }];
      case 1:
        return [{ kind: "hard_state", term, vote: vote === 0 ? chance(4) : vote }];
      case 2:
        return this.#conflict(commit + 1 + chance(last - commit + 1));
      case 3:
        return commit > 0 ? [{ kind: "commit_hint", index: commit }] : [];
      case 4:
        return this.#takeSnapshot();
      case 5:
        return this.#receiveSnapshot();
      case 6:
        return this.#purge();
      case 7:
        return chance(2) === 0
          ? [{ kind: "vote_withheld", withheld: chance(2) === 0 }]
          : [{ kind: "genesis", hash: `${chance(100)}` }];
      default:
        return this.#entries(last + 1, term);
    }
  }

  #entries(from: number, term: number): JournalRecord[] {
    return Array.from({ length: 1 + this.chance(4) }, (_, at) => {
      const data = bytes(`${this.chance(1000)}`.repeat(this.chance(12)));
      return { kind: "entry", entry: { index: from + at, term, kind: 0, data } };
    });
  }

  #conflict(from: number): JournalRecord[] {
    const term = this.model.term + 1;
    return [
      { kind: "hard_state", term, vote: 0 },
      { kind: "truncate", from, term },
      ...this.chance(3) === 0 ? [] : this.#entries(from, term),
    ];
  }

  #snapshot({ index, term }: Position): JournalRecord {
    const configuration = { voters: [{ id: 1, address: "one:1" }], learners: [] };
    const state = bytes(`as of ${index}, ${this.chance(1000)}`);
    return { kind: "snapshot", snapshot: encodeSnapshot({ index, term }, configuration, state) };
  }

  #takeSnapshot(): JournalRecord[] {
    const held = this.model.snapshot?.[0] ?? 0;
    if (this.#commit <= held) return [];
    const index = held + 1 + this.chance(this.#commit - held);
    return [this.#snapshot({ index, term: termAt(this.model, index)! })];
  }

  /**
   * Generates the journal records for a snapshot received from the leader. Its last entry is in the
   * log, conflicts with the log, or is beyond it.
   */
  #receiveSnapshot(): JournalRecord[] {
    const index = this.#commit + 1 + this.chance(6);
    this.#commit = index;
    const same = termAt(this.model, index);
    if (same !== undefined && this.chance(2) === 0) return [this.#snapshot({ index, term: same })];
    const term = this.model.term + 1;
    const held: JournalRecord[] = same === undefined
      ? []
      : [{ kind: "truncate", from: index, term }];
    return [{ kind: "hard_state", term, vote: 0 }, ...held, this.#snapshot({ index, term })];
  }

  #purge(): JournalRecord[] {
    const { before: [first], snapshot } = this.model;
    const snapshotIndex = snapshot?.[0] ?? 0;
    if (snapshotIndex <= first) return [];
    const index = first + 1 + this.chance(snapshotIndex - first);
    return [{ kind: "purge", upTo: { index, term: termAt(this.model, index)! } }];
  }
}
