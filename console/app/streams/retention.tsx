// A stream's retention: its own limits, and the one that its queues set (spec/jobs.md §4).

import type { NamespaceView } from "@felix/client";
import type { StreamInfo } from "@felix/client/admin";
import type { JSX } from "preact";
import { groupsOf } from "../queues/groups.ts";
import { useScope } from "../scope.ts";
import { CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { ifOffered } from "../ui/diagnosis.ts";
import { exactDuration, exactSize } from "../ui/format.ts";
import { useQuery } from "../ui/query.ts";

/** The limit that also lifts the broker's own. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** The longest retention of the queues that keep their jobs; 0 unless each of them has one. */
async function queueRetentionMs(view: NamespaceView, name: string): Promise<number> {
  const settings = await Promise.all(
    (await groupsOf(view, name)).map(({ group }) => view.queue(name, { group }).settings()),
  );
  const limits = settings.filter(({ keep }) => keep).map(({ retentionMs }) => retentionMs ?? NaN);
  return limits.reduce((longest, ms) => Math.max(longest, ms), 0) || 0;
}

/** A stream's retention in a few words. Its queues are asked only with `readsQueues`. */
export function Retention(
  { stream: { name, durable, retention }, readsQueues = true }: {
    stream: StreamInfo;
    readsQueues?: boolean;
  },
): JSX.Element {
  const { data } = useScope();
  const queueMs = useQuery(
    async () =>
      durable && readsQueues ? await ifOffered(queueRetentionMs(await data(), name)) : null,
    [name, durable, readsQueues],
    CATALOG_REFRESH_MS,
  ).data;
  const { maxAgeSeconds, maxSizeBytes } = retention;
  const bounds = [
    maxAgeSeconds &&
    (maxAgeSeconds === UNLIMITED ? "any age" : exactDuration(maxAgeSeconds * 1000)),
    maxSizeBytes && (maxSizeBytes === UNLIMITED ? "any size" : exactSize(maxSizeBytes)),
    queueMs && `${exactDuration(queueMs)} (queue)`,
  ];
  const unset = queueMs === 0 ? "not set" : "–";
  return <>{durable ? bounds.filter(Boolean).join(", ") || unset : "none"}</>;
}
