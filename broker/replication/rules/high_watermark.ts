// Computes the high watermark (spec/replication.md §8.2). Pure. Rule: records of earlier
// generations commit only together with one of the leader's own, or a later leader could still
// replace them (Raft §5.4.2).

/** The inputs of the high watermark: how much of the log each voter holds. */
export interface HeldByVoters {
  /** For each voter, the log end that it has acknowledged to the leader in this generation. */
  readonly confirmed: readonly number[];
  /** The number of voters, including those that have confirmed nothing. */
  readonly voters: number;
  /** The offset at which the leader's own generation begins; `Infinity`: it has not begun. */
  readonly start: number;
}

/** How many of `voters` make a majority. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The offset below which every future leader will have all records; 0 if none is committed. */
export function highWatermark({ confirmed, voters, start }: HeldByVoters): number {
  const needed = majorityOf(voters);
  // The highest offset that enough voters have reached. Counting is cheaper than sorting so few.
  let held = 0;
  for (const offset of confirmed) {
    let reached = 0;
    for (const other of confirmed) if (other >= offset) reached++;
    if (reached >= needed && offset > held) held = offset;
  }
  return held <= start ? 0 : held;
}
