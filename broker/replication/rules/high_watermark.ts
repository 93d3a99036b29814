// Up to where a majority holds the log (spec/replication.md §8.2). Pure. Rule: a leader counts what
// others wrote only together with a record of its own generation, or a later leader that lacks that
// record could still replace them (Raft §5.4.2).

/** What the voters hold. */
export interface HeldByVoters {
  /** Up to where each voter has said, at this generation, that it holds the log. */
  readonly confirmed: readonly number[];
  /** Voters, those included of which nothing is known. */
  readonly voters: number;
  /** Where the leader's own generation begins; `Infinity`: it has not. */
  readonly start: number;
}

/** How many of `voters` make a majority. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** One past the last record that is kept whoever leads next; 0 when there is none. */
export function highWatermark({ confirmed, voters, start }: HeldByVoters): number {
  const needed = majorityOf(voters);
  if (confirmed.length < needed) return 0;
  const held = confirmed.toSorted((a, b) => b - a)[needed - 1]!;
  return held <= start ? 0 : held;
}
