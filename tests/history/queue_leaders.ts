// Checks Q2: only the shard's leader responds for a group, from its assignment until its successor
// serves.

import type { Poll, Settle } from "./entry.ts";
import type { Group } from "./groups.ts";
import { countBelow, countUpTo } from "./real_time.ts";
import type { Violation } from "./violation.ts";

/** Q2: no response comes from a replaced leader. */
export function* staleLeaders(group: Group): Generator<Violation> {
  const { name, settings, polls, settles, leaderships } = group;
  const opened = leaderships.map(({ openedMs }) => openedMs);
  const assigned = leaderships.map(({ assignedMs }) => assignedMs);
  const answers = [...polls.filter(({ claims }) => claims.length > 0), ...settles];
  for (const answer of answers) {
    const { broker, outcome, invokedMs, completedMs, client } = answer;
    const first = countBelow(opened, invokedMs) - 1;
    // Skip calls made before the first known leadership, when any broker may have been the leader.
    if (broker === undefined || outcome !== "ok" || first < 0) continue;
    const leaders = leaderships.slice(first, countUpTo(assigned, completedMs));
    if (leaders.some((leader) => leader.broker === broker)) continue;
    const what = `${broker} answered ${client} for ${name} when ${
      leaders[0]!.broker
    } had taken over`;
    yield { rule: "Q2", what, piece: [settings, ...leaders, smallest(answer)] };
  }
}

function smallest(answer: Poll | Settle): Poll | Settle {
  return answer.kind === "poll" ? { ...answer, claims: answer.claims.slice(0, 1) } : answer;
}
