// Consumer groups, summed over their shards. A queue is a stream and one of its groups.

import type { NamespaceView } from "@felix/client";

/** One group of one stream. */
export interface GroupSummary {
  readonly stream: string;
  readonly group: string;
  /** Number of unfinished records. */
  readonly lag: number;
  /** Number of finished records. */
  readonly finished: number;
  readonly inFlight: number;
  readonly deadLetters: number;
}

/** The groups of a stream, by name. */
export async function groupsOf(view: NamespaceView, stream: string): Promise<GroupSummary[]> {
  const groups = Map.groupBy(await view.stream(stream).groups(), ({ group }) => group);
  return [...groups].map(([group, shards]) => {
    const sum = (of: (shard: typeof shards[number]) => number | bigint) =>
      shards.reduce((total, shard) => total + Number(of(shard)), 0);
    return {
      stream,
      group,
      lag: sum(({ lag }) => lag),
      finished: sum(({ tail, lag }) => tail - lag),
      inFlight: sum(({ inFlight }) => inFlight),
      deadLetters: sum(({ deadLetters }) => deadLetters),
    };
  });
}
