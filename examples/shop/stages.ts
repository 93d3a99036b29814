// A view of the event stream: the stage that each order has reached last. The group is ordered, so
// a retried event never overwrites a later one, however many workers run.

import type { GroupWorker } from "@felix/client";
import type { Shop } from "./shop.ts";

/** Keeps the view up to date until the returned worker is stopped. */
export function trackStages({ events, stages }: Shop): GroupWorker {
  const group = events.group("stages", { ordered: true, subjects: ["orders.*"] });
  return group.consume(({ data }) => stages.put(data.id, data.stage));
}
