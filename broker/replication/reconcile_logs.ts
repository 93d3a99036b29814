// Makes a replica the leader of a log (spec/replication.md §9.2). It makes a majority reject older
// leaders, copies the most advanced of their logs, and writes a record of the new generation. Rule:
// only a majority is sure to include a log with every acknowledged record.

import { StorageError } from "@felix/storage";
import { tornBatchStart } from "../core/mod.ts";
import type { ReplicaLog } from "./replica_log.ts";
import type { AskReplica } from "./environment.ts";
import { fenceMajority } from "./fence_majority.ts";
import type { Fenced, Stragglers } from "./fence_majority.ts";
import type { Leadership } from "./messages.ts";
import { furthest, inheritedBase, neededOf } from "./rules/best_log.ts";
import { sameUntil } from "./rules/same_until.ts";

/** Payload bytes of one fetch. */
const FETCH_BYTES = 1024 * 1024;

/** The outcome of an election for one log. */
export type TakenLead =
  /** This replica won the election; its generation begins at offset `start` of the log. */
  | { readonly kind: "leads"; readonly start: number }
  /** A newer leader has been accepted: wait for the next assignment. */
  | { readonly kind: "superseded" }
  /** Too few replicas answered, or a log could not be read; the election is retried. */
  | { readonly kind: "failed"; readonly reason: string };

export interface TakeOptions {
  /** Whether this replica may have lost records that it once acknowledged to a leader. */
  readonly isUnverified?: boolean;
  readonly stragglers?: Stragglers;
  /** Whether the new leader appends its generation-start record even if the log is empty. */
  readonly needsRecord?: boolean;
}

/**
 * Runs the election that makes this replica a log's leader; `voters` are the other voters.
 * @throws {StorageError} this broker's own log cannot be written
 */
export async function takeLead(
  replica: ReplicaLog,
  self: Leadership,
  voters: readonly string[],
  ask: AskReplica,
  { isUnverified = false, stragglers, needsRecord = false }: TakeOptions = {},
): Promise<TakenLead> {
  const { log } = replica;
  // Checked after each await: a newer leader may have stored records here meanwhile, and those must
  // not be truncated.
  const isCurrent = (): boolean => log.generations.accepts(self.generation, self.node);
  try {
    await log.generations.accept(self.generation, self.node);
    await replica.settled();
    const own = { node: self.node, ...replica.end, isUnverified };
    const logs = await fenceMajority(own, voters, neededOf(voters.length + 1), ask, stragglers);
    if (logs === "superseded" || !isCurrent()) return { kind: "superseded" };
    if (logs === "failed") return { kind: "failed", reason: "too few replicas answered" };
    const best = furthest(logs);
    if (best !== undefined && best.node !== self.node) {
      const failure = await takeOver(replica, self, best, ask);
      if (failure !== null) return { kind: "failed", reason: failure };
    }
    if (!isCurrent()) return { kind: "superseded" };
    // Raise the commit offset to the log's start offset, but not beyond the highest commit offset
    // of any voter. A log that was reset has no commit offset, because only record batches carry
    // one. Without it the leader could not tell followers to start there, and nothing would ever
    // commit.
    if (log.generations.floor < log.base) {
      await log.generations.advance(Math.min(log.base, Math.max(...logs.map((it) => it.commit))));
    }
    // Truncate a batch that a crash left incomplete: no majority has held all of it.
    const torn = await tornBatchStart(log, Math.max(...logs.map(({ commit }) => commit)));
    if (torn !== null && isCurrent()) await log.truncate(torn);
    if (!isCurrent()) return { kind: "superseded" };
    log.leaderBase = Math.max(log.leaderBase, inheritedBase(logs));
    return { kind: "leads", start: await beginGeneration(replica, self, needsRecord) };
  } catch (error) {
    const isStale = error instanceof StorageError && error.code === "stale_generation";
    if (isStale) return { kind: "superseded" };
    throw error;
  }
}

/** Makes the local log equal to the most advanced replica's; returns an error text or `null`. */
async function takeOver(
  replica: ReplicaLog,
  self: Leadership,
  best: Fenced,
  ask: AskReplica,
): Promise<string | null> {
  const { log } = replica;
  const { end } = best;
  // Truncate the local records beyond the end of the best log. That log has a newer generation, so
  // they were never acknowledged.
  if (log.tail > end) await log.truncate(end);
  const { commit, history } = log.generations;
  // Fetching one record is enough to learn the generation history of the best replica's log.
  const first = Math.min(Math.max(commit, log.base), log.tail);
  const probe = (from: number) => ask(best.node, { kind: "fetch", from, maxBytes: 1 });
  let known = await probe(first);
  if (known?.kind === "refused" && known.code === "log_gap") known = await probe(known.expected);
  // Give up without the best log's generation history: resetting the local log blindly could
  // discard records that count towards a majority.
  if (known?.kind !== "fetched") return `${best.node} did not send its log`;
  let next = Math.max(first, sameUntil(history, known.batch.epochs, [log.tail, end]));
  while (next < end) {
    const answer = await ask(best.node, { kind: "fetch", from: next, maxBytes: FETCH_BYTES });
    const isTrimmed = answer?.kind === "refused" && answer.code === "log_gap";
    if (answer?.kind !== "fetched" && !isTrimmed) return `${best.node} did not send its log`;
    if (answer.kind === "fetched" && answer.batch.records.length === 0) break;
    const stored = await replica.answer(
      self,
      answer.kind === "fetched"
        ? { kind: "records", batch: answer.batch }
        : { kind: "rebuild", base: answer.expected },
    );
    if (stored.kind === "stored") next = stored.durable;
    else if (stored.kind === "refused" && stored.code === "log_gap") next = stored.expected;
    else return `the log of ${best.node} could not be stored locally`;
  }
  return null;
}

/**
 * Records the offset at which the generation begins, and returns it. It appends a generation-start
 * record, except to an empty log, which gets one only with `needsRecord`.
 */
async function beginGeneration(
  { log }: ReplicaLog,
  { generation }: Leadership,
  needsRecord: boolean,
): Promise<number> {
  const begun = log.generations.history.findLast((epoch) => epoch.generation === generation);
  if (begun !== undefined) return begun.start;
  if (log.tail > 0 || needsRecord) return await log.beginGeneration(generation);
  await log.generations.label(0, [{ generation, start: 0 }]);
  return 0;
}
