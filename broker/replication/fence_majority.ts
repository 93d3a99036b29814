// Asks a majority for its promise (spec/replication.md §9.2): to obey no older leader any more, or
// whether this one is still obeyed. Rule: one answer that names a newer leader ends it, whatever
// the others say.

import type { AskReplica } from "./environment.ts";
import type { LogAnswer } from "./messages.ts";
import { isShort } from "./rules/best_log.ts";
import type { LogEnd, Needed } from "./rules/best_log.ts";

/** Where the log of a replica ends that gave its promise. */
export interface Fenced extends LogEnd {
  readonly node: string;
}

/** Asks all for their promise, until enough gave it; where their logs and the own one end. */
export async function fenceMajority(
  own: Fenced,
  voters: readonly string[],
  needed: Needed,
  ask: AskReplica,
): Promise<Fenced[] | "superseded" | "failed"> {
  const { promise, resolve } = Promise.withResolvers<Fenced[] | "superseded" | "failed">();
  const fenced = [own];
  let left = voters.length;
  const judge = (): void => {
    const known = fenced.filter(({ lastGeneration }) => lastGeneration !== null).length;
    const further = needed.logs > 0 && isShort(fenced, needed.promises) ? 1 : 0;
    const missing = Math.max(needed.promises - fenced.length, needed.logs - known, further);
    if (missing <= 0 || voters.length === 0) resolve([...fenced]);
    else if (missing > left) resolve("failed");
  };
  const take = (node: string, answer: LogAnswer | null): void => {
    left--;
    if (answer?.kind === "refused" && answer.code === "fenced_epoch") resolve("superseded");
    if (answer?.kind === "fenced") fenced.push({ node, ...answer });
    judge();
  };
  judge();
  for (const node of voters) void ask(node, { kind: "fence" }).then((answer) => take(node, answer));
  return await promise;
}
