// `felix backup`: creates, prunes, lists, verifies and restores backups (docs/backup.md).

import { AdminError } from "../../admin/http/admin_error.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { size, table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { createBackup } from "./create.ts";
import { BackupFolder } from "./folder.ts";
import {
  damaged,
  kindOf,
  labelOf,
  piecesIn,
  piecesOf,
  resourcesOf,
  shardId,
  storedShards,
} from "./manifest.ts";
import type { Manifest, Piece, Resource } from "./manifest.ts";
import { Progress } from "./progress.ts";
import { prune } from "./prune.ts";
import type { Pruned } from "./prune.ts";
import { Restore } from "./restore.ts";
import type { Selected } from "./restore_fit.ts";
import { confirmPlan, entryLabel, listed, planRestore } from "./restore_plan.ts";
import type { Plan } from "./restore_plan.ts";
import { missingAfter } from "./restore_report.ts";
import type { Missing } from "./restore_report.ts";
import { Site } from "./site.ts";
import { LOCAL_VOLUME } from "./volume.ts";
import type { Volume } from "./volume.ts";

/** The files and the cluster that the commands work on. */
export interface World {
  readonly volume: Volume;
  open(call: Call): Promise<Site>;
}

const DEFAULT_KEEP = 7;
const THROTTLE: FlagTable = {
  "mib-per-second": { takes: "N", summary: "copy no faster than this; default unlimited" },
};
const TRANSFER: FlagTable = {
  ...THROTTLE,
  "timeout-ms": { takes: "MS", summary: "how long to retry an unavailable shard; default 120000" },
};
const KEEP: FlagTable = {
  keep: { takes: "N", summary: `delete all but the newest N backups; default ${DEFAULT_KEEP}` },
};
const WHICH: FlagTable = {
  backup: { takes: "N", summary: "which backup of the directory; default the newest" },
};

function bytesOf(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes, 0);
}

function summaryOf({ number, started_at, metadata, shards, outdated }: Manifest) {
  const streams = metadata.streams.length;
  const caches = metadata.caches.length;
  const bytes = bytesOf(piecesOf(shards));
  return { backup: number, started_at, streams, caches, bytes, outdated };
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function describe(manifest: Manifest): string {
  const { backup, started_at, streams, caches, bytes } = summaryOf(manifest);
  return `backup ${backup} of ${started_at} ` +
    `(${count(streams, "stream")}, ${count(caches, "cache")}, ${size(bytes)})`;
}

function refuseOutdated({ number, outdated }: Manifest): void {
  if (outdated.length === 0) return;
  const message = `backup ${number} is incomplete: it has no current records of ` +
    `${outdated.join(", ")}. Check felix cluster status, and run felix backup create again`;
  throw new FelixError("backup_incomplete", { message, operation: "backup" });
}

function keepOf(call: Call): number {
  const keep = call.flags.count("keep") ?? DEFAULT_KEEP;
  return keep < 1 ? usageError("--keep is 1 or more") : keep;
}

function retainedLines({ retained }: Pruned): string {
  return retained.map(({ backup, reason }) => `Backup ${backup} ${visible(reason)}.\n`).join("");
}

async function create(call: Call, world: World): Promise<void> {
  const keep = keepOf(call);
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const progress = new Progress(call);
  await using site = await world.open(call);
  using _lock = await folder.lock();
  const startedMs = performance.now();
  const attempt = () =>
    createBackup(site, folder, progress, call.flags.has("recheck") ? 1 : keep).catch((error) => {
      if (error?.code !== "ENOSPC") throw error;
      return null;
    });
  let manifest = await attempt();
  if (manifest === null) {
    // Make room, but never by going below `keep` backups: the next attempt may fail too.
    const pruned = await prune(folder, keep);
    if (pruned.freedBytes > 0 || pruned.deleted.length > 0) manifest = await attempt();
    if (manifest === null) {
      const why = pruned.retained.map(({ backup, reason }) => `. Backup ${backup} ${reason}`);
      const message = `the disk of ${folder.path} is full: free some space or lower --keep, ` +
        `and run this again${why.join("")}`;
      throw new FelixError("backup_incomplete", { message, operation: "backup" });
    }
  }
  if (manifest.outdated.length === 0) await announce(site, progress, startedMs);
  const pruned = await prune(folder, keep);
  call.print(
    { ...summaryOf(manifest), copied_bytes: progress.bytes, retained: pruned.retained },
    `Wrote ${describe(manifest)}; copied ${progress.summary}.\n${retainedLines(pruned)}`,
  );
  refuseOutdated(manifest);
}

/** Tells the cluster of a complete backup. A failure leaves the backup as good as it is. */
async function announce(site: Site, progress: Progress, startedMs: number): Promise<void> {
  if (site.controlPlane === null) return;
  const elapsed_millis = Math.round(performance.now() - startedMs);
  await site.ask("POST", "/v1/backup/complete", { elapsed_millis }).catch((error) => {
    // A control plane of an earlier release lacks the route.
    if (error instanceof AdminError && error.status === 404) return;
    progress.note(`the cluster has not recorded this backup: ${error.message}`);
  });
}

async function pruneFolder(call: Call, world: World): Promise<void> {
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const keep = keepOf(call);
  if ((await folder.numbers()).length === 0) usageError(`${folder.path} holds no backup`);
  using _lock = await folder.lock();
  const pruned = await prune(folder, keep);
  const { deleted, freedBytes, retained } = pruned;
  call.print(
    { deleted, freed_bytes: freedBytes, retained },
    `Deleted ${count(deleted.length, "backup")} and ${size(freedBytes)}.\n${retainedLines(pruned)}`,
  );
}

async function list(call: Call, world: World): Promise<void> {
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const number = call.flags.count("backup");
  const numbers = await folder.numbers();
  const usable = await folder.usable();
  // If no backup is usable, opening the newest throws an error that says why.
  if (number !== undefined || usable.length === 0) {
    using backup = await folder.open(number);
    if (number !== undefined) return listResources(call, backup.manifest);
  }
  const found = [];
  for (const manifest of usable) {
    const isDamaged = await folder.firstLacking(piecesOf(manifest.shards)) !== undefined;
    const state = isDamaged ? "damaged" : manifest.outdated.length > 0 ? "incomplete" : "complete";
    found.push({ ...summaryOf(manifest), state });
  }
  // A backup that has been pruned meanwhile is not damaged.
  const remaining = new Set(await folder.numbers());
  const backups = found.filter(({ backup }) => remaining.has(backup));
  for (const each of numbers.filter((each) => remaining.has(each))) {
    if (usable.some(({ number }) => number === each)) continue;
    call.host.err(`warning: the manifest of backup ${each} is damaged\n`);
  }
  const rows = backups.map(({ backup, started_at, streams, caches, bytes, state }) => {
    return [backup, started_at, streams, caches, size(bytes), state].map(String);
  });
  call.print({ backups }, table(["BACKUP", "STARTED", "STREAMS", "CACHES", "SIZE", "STATE"], rows));
}

function listResources(call: Call, manifest: Manifest): void {
  const resources = resourcesOf(manifest.metadata).map((resource) => {
    const bytes = bytesOf(piecesIn(manifest, resource));
    const kind = kindOf(resource);
    const name = labelOf(resource).replace(/^\w+ /, "");
    return { kind, name, shards: resource.shards, bytes };
  });
  const rows = resources.map((each) => [each.kind, each.name, `${each.shards}`, size(each.bytes)]);
  call.print({ resources }, table(["KIND", "NAME", "SHARDS", "SIZE"], rows));
}

async function verify(call: Call, world: World): Promise<void> {
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const progress = new Progress(call);
  using backup = await folder.open(call.flags.count("backup"));
  const { manifest } = backup;
  const problems: string[] = [];
  progress.shards = Object.keys(manifest.shards).length;
  for (const logs of Object.values(manifest.shards)) {
    for (const piece of logs.flatMap(({ pieces }) => pieces)) {
      const damage = await folder.damageOf([piece], (bytes) => progress.add(bytes));
      if (damage !== null) problems.push(damage.message);
    }
    progress.shardsDone++;
  }
  if (problems.length > 0) {
    const advice = `felix backup create ${folder.path} --recheck copies their records into a new ` +
      "backup, and this one stays damaged";
    throw damaged(`${problems.join("; ")}. ${advice}`);
  }
  call.print(summaryOf(manifest), `Verified ${describe(manifest)}.\n`);
  refuseOutdated(manifest);
}

/** Parses `NAME`, `NAMESPACE/NAME` or `TENANT/NAMESPACE/NAME`; `scope` supplies missing parts. */
function namesOf(text: string, scope: Pick<Resource, "tenant_id" | "namespace">) {
  const [name, namespace = scope.namespace, tenant_id = scope.tenant_id, more] = text.split("/")
    .reverse();
  if (more !== undefined || !name) usageError(`"${text}" is not [[TENANT/]NAMESPACE/]NAME`);
  return { tenant_id, namespace, name };
}

function selectOne(call: Call, { client }: Site, manifest: Manifest): Selected {
  const { number, metadata, shards, outdated } = manifest;
  const text = call.args[1]!;
  const own = { tenant_id: client.tenant, namespace: client.stream(text).namespace };
  const { tenant_id, namespace, name } = namesOf(text, own);
  const source = [...call.flags.has("cache") ? [] : metadata.streams, ...metadata.caches].find(
    (each) =>
      each.tenant_id === tenant_id && each.namespace === namespace && each[kindOf(each)] === name,
  );
  if (source === undefined) {
    const message = `backup ${number} has no ${tenant_id}/${namespace}/${name}: ` +
      `felix backup list ${call.args[0]} shows the others, and with --backup N their contents`;
    throw new FelixError("not_found", { message, operation: "restore" });
  }
  const isLacking = (shard: number): boolean =>
    outdated.includes(`${labelOf(source)}/${shard}`) && !shards[shardId(source, shard)]?.length;
  if (storedShards(source).length > 0 && storedShards(source).every(isLacking)) {
    const message = `${labelOf(source)} was unavailable when backup ${number} was taken`;
    throw new FelixError("backup_incomplete", { message, operation: "restore" });
  }
  const { name: renamed, ...scope } = namesOf(call.flags.text("as") ?? name, source);
  return { source, target: { ...source, ...scope, [kindOf(source)]: renamed } };
}

async function restore(call: Call, world: World): Promise<void> {
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const progress = new Progress(call);
  const isWhole = call.args.length === 1;
  if (isWhole && (call.flags.has("as") || call.flags.has("cache"))) {
    usageError("--as and --cache need the NAME of one stream, queue or cache");
  }
  using backup = await folder.open(call.flags.count("backup"));
  const { manifest } = backup;
  const { entries } = manifest.metadata;
  await using site = await world.open(call);
  const selected = isWhole
    ? resourcesOf(manifest.metadata).map((source) => ({ source, target: source }))
    : [selectOne(call, site, manifest)];
  const isNeeded = ({ type, tenant_id, namespace }: typeof entries[number]): boolean => {
    const { target } = selected[0]!;
    return tenant_id === target.tenant_id &&
      (type === "tenant" || (type === "namespace" && namespace === target.namespace));
  };
  const isDryRun = call.flags.has("dry-run");
  const plan = await planRestore(site, folder, manifest, {
    selected,
    entries: isWhole ? entries : entries.filter(isNeeded),
    isWhole,
    readsAll: isDryRun,
  });
  for (const note of plan.notes) progress.note(note);
  if (plan.warning !== null) progress.note(`Warning: ${plan.warning}`);
  const run = new Restore(site, folder, manifest, progress);
  await run.check(plan);
  if (isDryRun) {
    return printPlan(call, manifest, plan, await missingAfter(folder, manifest, plan.steps));
  }
  confirmPlan(call, plan);
  for (const { target } of plan.steps.filter(({ isDone }) => isDone)) {
    progress.note(
      `${labelOf(target)} was restored from this backup earlier, and is left as it is; ` +
        "delete it first to restore it again",
    );
  }
  if (isWhole || !plan.steps[0]?.problem) await run.run(plan);
  const missing = [...await missingAfter(folder, manifest, plan.steps), ...run.refused];
  if (!isWhole && plan.steps[0]?.problem) {
    progress.note(`${missing[0]!.advice}.`);
    throw plan.steps[0].problem;
  }
  const restored = plan.steps.filter(({ problem }) => !problem).map((s) => labelOf(s.target));
  const warning = plan.warning === null ? {} : { warning: plan.warning };
  const what = !isWhole
    ? `${visible(labelOf(selected[0]!.target))} from `
    : missing.length > 0
    ? "part of "
    : "";
  call.print(
    { backup: manifest.number, restored, missing, sent_bytes: progress.bytes, ...warning },
    `Restored ${what}${describe(manifest)}; sent ${progress.summary}.\n${missingLines(missing)}`,
  );
  refuseMissing("the restore lacks", missing);
}

function printPlan(call: Call, manifest: Manifest, plan: Plan, missing: readonly Missing[]): void {
  const resources = plan.steps.map(({ source, target, isDone, problem }) => {
    const action = isDone ? "restored earlier" : problem ? "cannot restore" : "restore";
    return { name: labelOf(target), bytes: bytesOf(piecesIn(manifest, source)), action };
  });
  const entries = plan.entries.map(entryLabel);
  const { question } = plan;
  const rows = [
    ...resources.map(({ name, bytes, action }) => [name, size(bytes), action]),
    ...entries.map((name) => [name, "", "add"]),
  ];
  call.print(
    { backup: manifest.number, resources, entries, question, missing },
    `Plan for ${describe(manifest)}; nothing was changed.\n` +
      table(["NAME", "SIZE", "ACTION"], rows) +
      (question === null ? "" : `It will ask: ${visible(question)}\n`) + missingLines(missing),
  );
  refuseMissing("the restore would lack", missing);
}

function missingLines(missing: readonly Missing[]): string {
  return missing.map(({ name, reason, advice }) =>
    `Missing: ${visible(name)}: ${visible(reason)}.\n  ${visible(advice)}.\n`
  ).join("");
}

function refuseMissing(lead: string, missing: readonly Missing[]): void {
  if (missing.length === 0) return;
  const message = `${lead} ${listed(missing.map(({ name }) => name))}; its summary says what to do`;
  throw new FelixError("restore_incomplete", { message, operation: "restore" });
}

export const backupCommands = (world: World): readonly Command[] => [
  {
    name: "backup create",
    takes: "DIR",
    summary: "back up a running cluster or broker; copies only what DIR does not have yet",
    flags: {
      ...KEEP,
      recheck: { summary: "recheck all the data that this backup builds on, instead of a share" },
      ...TRANSFER,
    },
    examples: ["backup create backups --context prod/admin"],
    run: (call) => create(call, world),
  },
  {
    name: "backup prune",
    takes: "DIR",
    summary: "delete old backups, and the data that only they need; needs no cluster",
    flags: KEEP,
    examples: ["backup prune backups --keep 2"],
    run: (call) => pruneFolder(call, world),
  },
  {
    name: "backup list",
    aliases: ["backup ls"],
    takes: "DIR",
    summary: "list the backups in DIR",
    flags: { backup: { takes: "N", summary: "list the streams and caches of this one instead" } },
    examples: ["backup list backups"],
    run: (call) => list(call, world),
  },
  {
    name: "backup verify",
    takes: "DIR",
    summary: "read a backup and check its checksums; needs no cluster",
    flags: { ...WHICH, ...THROTTLE },
    examples: ["backup verify backups"],
    run: (call) => verify(call, world),
  },
  {
    name: "backup restore",
    takes: "DIR [NAME]",
    summary: "restore a whole backup into a new cluster, or one stream, queue or cache",
    flags: {
      ...WHICH,
      as: { takes: "NAME", summary: "restore it under this name" },
      cache: { summary: "NAME is a cache, although a stream has the same name" },
      "dry-run": { summary: "check the files and the cluster, print the plan, and change nothing" },
      ...TRANSFER,
      ...YES,
    },
    examples: [
      "backup restore backups --context prod/admin",
      "backup restore backups orders --backup 12 --as orders-old",
    ],
    run: (call) => restore(call, world),
  },
];

export const BACKUP_COMMANDS: readonly Command[] = backupCommands({
  volume: LOCAL_VOLUME,
  open: Site.open,
});
