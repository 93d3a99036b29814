// Says what a restore lacks, and what to do about it (spec/backup.md §4). Rule: everything that is
// not as it was when the backup began is named.

import { FelixError } from "@felix/client";
import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import type { BackupFolder } from "./folder.ts";
import { kindOf, labelOf, outdatedShards, piecesIn, resourcesOf, shardId } from "./manifest.ts";
import type { Manifest, Resource } from "./manifest.ts";
import type { Step } from "./restore_plan.ts";

/** A stream, cache or entry that is not restored, or only in part. */
export interface Missing {
  readonly name: string;
  readonly reason: string;
  readonly advice: string;
}

/** What `steps` leave missing. Reads other backups to find intact copies of damaged ones. */
export async function missingAfter(
  call: Call,
  folder: BackupFolder,
  manifest: Manifest,
  steps: readonly Step[],
): Promise<Missing[]> {
  const missing: Missing[] = [];
  let complete: string | undefined;
  for (const step of steps) {
    const { source, target, problem } = step;
    const name = labelOf(target);
    const outdated = outdatedShards(manifest, source);
    if (problem !== null) {
      const remedy = problem instanceof FelixError && problem.code === "backup_damaged"
        ? await otherCopy(call, folder, manifest, step)
        : `Remove the cause, then run ${commandFor(call, folder, manifest, step)}`;
      const blocked = step.isReserved
        ? `. Until you restore or delete this ${kindOf(target)}, it is not served, and ` +
          "felix backup create may refuse to run"
        : "";
      missing.push({ name, reason: problem.message, advice: remedy + blocked });
    } else if (outdated.length > 0) {
      const reason = `${outdated.join(", ")} was unavailable when this backup was taken`;
      const advice = "It is served with the records of an earlier backup, if any. " +
        (complete ??= await newestComplete(folder));
      missing.push({ name, reason, advice });
    }
  }
  return missing;
}

/** A sentence that names the newest complete backup, preferring one that ends at one moment. */
export async function newestComplete(folder: BackupFolder): Promise<string> {
  const complete = (await folder.usable()).filter(({ outdated }) => outdated.length === 0);
  const best = complete.findLast(({ skewed }) => skewed === undefined) ?? complete.at(-1);
  if (best === undefined) return "No backup here is complete";
  const kind = best === complete.at(-1) ? "complete backup" : "backup of one moment";
  return `The newest ${kind} is that of ${best.started_at}: --backup ${best.number}`;
}

/**
 * Refuses a backup that the operator has not named if it is not of one moment, or if it is
 * incomplete and another is not: a restore cannot be undone. With `only`, other streams and caches
 * do not count.
 */
export async function refuseFlawed(
  folder: BackupFolder,
  manifest: Manifest,
  only?: Resource,
): Promise<void> {
  const counts = (shard: string) => only === undefined || shard.startsWith(`${labelOf(only)}/`);
  const isIncomplete = ({ outdated }: Manifest) => outdated.some(counts);
  // The logs of a single shard always end at one moment.
  const isSkewed = ({ skewed = [] }: Manifest) => only?.shards !== 1 && skewed.some(counts);
  if (!isIncomplete(manifest) && !isSkewed(manifest)) return;
  const complete = (await folder.usable()).filter((each) =>
    !isIncomplete(each) && (only === undefined || shardId(only, 0) in each.shards)
  );
  const sound = complete.findLast((each) => !isSkewed(each));
  const better = sound ?? (isIncomplete(manifest) ? complete.at(-1) : undefined);
  // The restore of an incomplete backup ends with an error that names what it lacks.
  if (better === undefined && !isSkewed(manifest)) return;
  const flaw = isIncomplete(manifest) ? "incomplete" : "not of one moment";
  const choice = better === undefined
    ? "No other is better. Give"
    : `Give --backup ${better.number} for that of ${better.started_at}, which is complete ` +
      `${sound ? "and" : "but not"} of one moment, or`;
  usageError(
    `nothing was restored, because the newest backup is ${flaw}. ` +
      `${choice} --backup ${manifest.number} to restore the newest as it is`,
  );
}

async function otherCopy(
  call: Call,
  folder: BackupFolder,
  manifest: Manifest,
  step: Step,
): Promise<string> {
  const id = shardId(step.source, 0);
  for (const other of (await folder.usable()).reverse()) {
    const source = resourcesOf(other.metadata).find((each) => shardId(each, 0) === id);
    if (other.number === manifest.number || source === undefined) continue;
    if (outdatedShards(other, source).length > 0) continue;
    if (await folder.damageOf(piecesIn(other, source)) !== null) continue;
    return `The backup of ${other.started_at} has an intact copy: ${
      commandFor(call, folder, other, step)
    }`;
  }
  return "No other backup here has an intact copy: take the file from a copy of the directory, " +
    `then run ${commandFor(call, folder, manifest, step)}`;
}

function commandFor(
  call: Call,
  { path }: BackupFolder,
  { number }: Manifest,
  { source, target }: Step,
): string {
  const [from, to] = [source, target].map((each) => labelOf(each).replace(/^\w+ /, ""));
  const flags = { backup: number, cache: kindOf(source) === "cache", as: from !== to && to };
  return call.offer(["backup", "restore", path, from!, flags]);
}
