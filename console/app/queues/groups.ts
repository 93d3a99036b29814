// Consumer groups, summed over their shards. A queue is a stream and one of its groups.

import type { JobCounts, NamespaceView } from "@felix/client";
import { queueStatus } from "@felix/client/internal";
import { ifOffered } from "../ui/diagnosis.ts";

/** The final runs of the group `G` are the jobs of the group `G.end`. */
const FINAL_SUFFIX = ".end";

export interface GroupSummary {
  readonly stream: string;
  readonly group: string;
  /** Of a group of final runs: the group of their jobs. */
  readonly follows?: string | undefined;
  /** Number of unfinished records. */
  readonly lag: number;
  /** Number of finished records. A group of final runs also counts the jobs that have not ended. */
  readonly finished: number;
  readonly inFlight: number;
  readonly deadLetters: number;
  /** Number of records that hold back an ordered group. */
  readonly blocked?: number;
  /** Job counts by state, if they were requested and the brokers support queues. */
  readonly counts?: JobCounts | null;
  /** Whether the queue is paused; known only with `counts`. */
  readonly paused?: boolean;
  /** The end of the queue's hold; known only with `counts`. */
  readonly heldUntil?: Date | undefined;
}

/** The groups of a stream, by name. */
export async function groupsOf(view: NamespaceView, stream: string): Promise<GroupSummary[]> {
  // The console must also work in an outage, and reports shards without a leader by itself.
  const listed = await view.stream(stream).groups({ onPartial() {} });
  const groups = Map.groupBy(listed, ({ group }) => group);
  return [...groups].map(([group, shards]) => {
    const sum = (of: (shard: typeof shards[number]) => number | bigint) =>
      shards.reduce((total, shard) => total + Number(of(shard)), 0);
    const followed = group.slice(0, -FINAL_SUFFIX.length);
    return {
      stream,
      group,
      follows: group.endsWith(FINAL_SUFFIX) && groups.has(followed) ? followed : undefined,
      lag: sum(({ lag }) => lag),
      finished: sum(({ tail, lag }) => tail - lag),
      inFlight: sum(({ inFlight }) => inFlight),
      deadLetters: sum(({ deadLetters }) => deadLetters),
      blocked: sum(({ blocked = 0 }) => blocked),
    };
  });
}

/** The groups of a stream, with their `counts`, `paused` and `heldUntil`. */
export async function countedGroupsOf(
  view: NamespaceView,
  stream: string,
): Promise<GroupSummary[]> {
  return await Promise.all((await groupsOf(view, stream)).map(async (each) => {
    const status = await ifOffered(queueStatus(view.queue(stream, { group: each.group })));
    return { ...each, counts: null, ...status };
  }));
}

/** The group that has the final runs of the jobs of `group`, if any. */
export async function finalGroupOf(
  view: NamespaceView,
  stream: string,
  group: string,
): Promise<string | undefined> {
  const groups = await ifOffered(groupsOf(view, stream));
  return groups?.find(({ follows }) => follows === group)?.group;
}

/** If `group` has final runs as its jobs: the group whose jobs they end. */
export async function followedGroupOf(
  view: NamespaceView,
  stream: string,
  group: string,
): Promise<string | undefined> {
  if (!group.endsWith(FINAL_SUFFIX)) return undefined;
  const groups = await ifOffered(groupsOf(view, stream));
  return groups?.find((each) => each.group === group)?.follows;
}

/** Whether every shard of a stream has answered, and none has the group. */
export async function lacksGroup(
  view: NamespaceView,
  stream: string,
  group: string,
): Promise<boolean> {
  let isPartial = false;
  const onPartial = (): void => {
    isPartial = true;
  };
  const listed = await ifOffered(view.stream(stream).groups({ onPartial }));
  return listed !== null && !isPartial && !listed.some((each) => each.group === group);
}
