// Fences a majority of the replicas, that is, makes them reject older leaders (spec/replication.md
// §9.2), for an election or to confirm a leadership. Rule: one response that names a newer leader
// ends the attempt, whatever the others say.

import type { AskReplica, Later } from "./environment.ts";
import { isNotInBackup } from "./messages.ts";
import type { LogAnswer } from "./messages.ts";
import { isShort } from "./rules/best_log.ts";
import type { LogEnd, Needed } from "./rules/best_log.ts";

/** A replica that has voted in an election (it now rejects older leaders), and its log's end. */
export interface Fenced extends LogEnd {
  readonly node: string;
}

/**
 * How long an election that has its majority waits for the other voters. They may hold records that
 * `Leader` consistency acknowledged, or that a replica without fsync has lost.
 */
const STRAGGLER_MS = 100;

/** Makes an election that has a majority wait briefly for all other voters but broker `except`. */
export interface Stragglers {
  readonly later: Later;
  readonly except: string | null;
}

/**
 * Asks `voters` to reject older leaders, until enough have agreed. Returns where their logs end,
 * along with this broker's own log end (`own`).
 */
export async function fenceMajority(
  own: Fenced,
  voters: readonly string[],
  needed: Needed,
  ask: AskReplica,
  stragglers?: Stragglers,
): Promise<Fenced[] | "superseded" | "failed"> {
  const { promise, resolve } = Promise.withResolvers<Fenced[] | "superseded" | "failed">();
  const fenced = [own];
  const pending = new Set(voters);
  /** Voters whose backup has no log. They have answered, but give no promise. */
  let withoutLog = 0;
  let cancel: (() => void) | undefined;
  const decide = (): void => {
    // A replica that may have lost records counts towards the logs to compare only once every voter
    // has answered, because then there is no better log to wait for.
    const isComplete = fenced.length + withoutLog > voters.length;
    const known = fenced.filter(({ lastGeneration, isUnverified }) =>
      lastGeneration !== null && (isComplete || !isUnverified)
    );
    const isEnough = fenced.length >= needed.promises && known.length >= needed.logs &&
      (needed.logs === 0 || !isShort(fenced, needed.promises));
    if (isEnough && stragglers && pending.values().some((node) => node !== stragglers?.except)) {
      cancel ??= stragglers.later(STRAGGLER_MS, () => {
        stragglers = undefined;
        decide();
      });
    } else if (isEnough || voters.length === 0) resolve([...fenced]);
    else if (pending.size < Math.max(1, needed.promises - fenced.length)) resolve("failed");
  };
  const take = (node: string, answer: LogAnswer | null): void => {
    pending.delete(node);
    if (answer?.kind === "refused" && answer.code === "fenced_epoch") resolve("superseded");
    if (answer?.kind === "fenced") fenced.push({ node, ...answer });
    if (isNotInBackup(answer)) withoutLog++;
    decide();
  };
  decide();
  for (const node of voters) void ask(node, { kind: "fence" }).then((answer) => take(node, answer));
  const outcome = await promise;
  stragglers = undefined;
  cancel?.();
  return outcome;
}
