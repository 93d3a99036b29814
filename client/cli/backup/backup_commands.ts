// `felix backup`: creates, lists, verifies and restores backups (docs/backup.md).

import { FelixError } from "../../errors/felix_error.ts";
import { YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { createBackup } from "./create.ts";
import { BackupFolder } from "./folder.ts";
import { damaged, kindOf, labelOf, piecesOf, shardId, storedShards } from "./manifest.ts";
import type { Manifest, Piece, Resource } from "./manifest.ts";
import { Progress, size } from "./progress.ts";
import { Restore } from "./restore.ts";
import type { Selected } from "./restore.ts";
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
const WHICH: FlagTable = {
  backup: { takes: "N", summary: "which backup of the directory; default the newest" },
};

function bytesOf(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes, 0);
}

function summaryOf({ number, started_at, metadata, shards, outdated }: Manifest) {
  const [streams, caches] = [metadata.streams.length, metadata.caches.length];
  const bytes = bytesOf(piecesOf(shards));
  return { backup: number, started_at, streams, caches, bytes, outdated };
}

function describe(manifest: Manifest): string {
  const { backup, started_at, streams, caches, bytes } = summaryOf(manifest);
  const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? "" : "s"}`;
  return `backup ${backup} of ${started_at} ` +
    `(${count(streams, "stream")}, ${count(caches, "cache")}, ${size(bytes)})`;
}

function refuseOutdated({ number, outdated }: Manifest): void {
  if (outdated.length === 0) return;
  const message = `backup ${number} is incomplete: it has no current records of ` +
    `${outdated.join(", ")}. Check felix cluster status, and run felix backup create again`;
  throw new FelixError("backup_incomplete", { message, operation: "backup" });
}

async function create(call: Call, world: World): Promise<void> {
  const keep = call.flags.count("keep") ?? DEFAULT_KEEP;
  if (keep < 1) usageError("--keep is 1 or more");
  const [folder, progress] = [new BackupFolder(call.args[0]!, world.volume), new Progress(call)];
  await using site = await world.open(call);
  using _lock = await folder.lock();
  const manifest = await createBackup(site, folder, progress).catch((cause) => {
    if (cause?.code !== "ENOSPC") throw cause;
    const message = `the disk of ${folder.path} is full: free some space, and run this again`;
    throw new FelixError("backup_incomplete", { message, operation: "backup", cause });
  });
  await folder.prune(keep);
  call.print(
    { ...summaryOf(manifest), copied_bytes: progress.bytes },
    `Wrote ${describe(manifest)}; copied ${progress.summary}.\n`,
  );
  refuseOutdated(manifest);
}

async function list(call: Call, world: World): Promise<void> {
  const folder = new BackupFolder(call.args[0]!, world.volume);
  const number = call.flags.count("backup");
  if (number !== undefined) return listResources(call, await folder.manifest(number));
  const usable = await folder.usable();
  // If no backup is usable, read the newest manifest, which throws an error that says why.
  if (usable.length === 0) await folder.manifest();
  for (const each of await folder.numbers()) {
    if (usable.some(({ number }) => number === each)) continue;
    call.host.err(`warning: the manifest of backup ${each} is damaged\n`);
  }
  const backups = [];
  for (const manifest of usable) {
    const isDamaged = await folder.firstLacking(piecesOf(manifest.shards)) !== undefined;
    const state = isDamaged ? "damaged" : manifest.outdated.length > 0 ? "incomplete" : "complete";
    backups.push({ ...summaryOf(manifest), state });
  }
  const rows = backups.map(({ backup, started_at, streams, caches, bytes, state }) => {
    return [backup, started_at, streams, caches, size(bytes), state].map(String);
  });
  call.print({ backups }, table(["BACKUP", "STARTED", "STREAMS", "CACHES", "SIZE", "STATE"], rows));
}

function listResources(call: Call, { metadata, shards }: Manifest): void {
  const resources = [...metadata.streams, ...metadata.caches].map((resource) => {
    const logs = storedShards(resource).flatMap((shard) => shards[shardId(resource, shard)] ?? []);
    const bytes = bytesOf(logs.flatMap(({ pieces }) => pieces));
    const [kind, name] = [kindOf(resource), labelOf(resource).replace(/^\w+ /, "")];
    return { kind, name, shards: resource.shards, bytes };
  });
  const rows = resources.map((each) => [each.kind, each.name, `${each.shards}`, size(each.bytes)]);
  call.print({ resources }, table(["KIND", "NAME", "SHARDS", "SIZE"], rows));
}

async function verify(call: Call, world: World): Promise<void> {
  const [folder, progress] = [new BackupFolder(call.args[0]!, world.volume), new Progress(call)];
  const manifest = await folder.manifest(call.flags.count("backup"));
  const problems: string[] = [];
  progress.shards = Object.keys(manifest.shards).length;
  for (const logs of Object.values(manifest.shards)) {
    for (const piece of logs.flatMap(({ pieces }) => pieces)) {
      try {
        for await (const { length } of folder.read(piece)) await progress.add(length);
      } catch (error) {
        if (!(error instanceof FelixError)) throw error;
        problems.push(error.message);
      }
    }
    progress.shardsDone++;
  }
  if (problems.length > 0) {
    const advice = "Delete the damaged files; felix backup create then copies their records " +
      "into a new backup, and this one stays damaged";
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
  const [folder, progress] = [new BackupFolder(call.args[0]!, world.volume), new Progress(call)];
  const isWhole = call.args.length === 1;
  if (isWhole && (call.flags.has("as") || call.flags.has("cache"))) {
    usageError("--as and --cache need the NAME of one stream, queue or cache");
  }
  const manifest = await folder.manifest(call.flags.count("backup"));
  const { streams, caches, entries } = manifest.metadata;
  await using site = await world.open(call);
  const selected = isWhole
    ? [...streams, ...caches].map((source) => ({ source, target: source }))
    : [selectOne(call, site, manifest)];
  const isNeeded = ({ type, tenant_id, namespace }: typeof entries[number]): boolean => {
    const { target } = selected[0]!;
    return tenant_id === target.tenant_id &&
      (type === "tenant" || type === "namespace" && namespace === target.namespace);
  };
  for (const shard of manifest.outdated) {
    call.host.err(`warning: ${visible(shard)} was unavailable when this backup was taken\n`);
  }
  await new Restore(site, folder, manifest, progress)
    .run(selected, isWhole ? entries : entries.filter(isNeeded), (text) => call.confirm(text));
  const restored = selected.map(({ target }) => labelOf(target));
  const what = isWhole ? "" : `${visible(restored[0]!)} from `;
  call.print(
    { backup: manifest.number, restored, sent_bytes: progress.bytes },
    `Restored ${what}${describe(manifest)}; sent ${progress.summary}.\n`,
  );
}

export const backupCommands = (world: World): readonly Command[] => [
  {
    name: "backup create",
    takes: "DIR",
    summary: "back up a running cluster or broker; copies only what DIR does not have yet",
    flags: {
      keep: { takes: "N", summary: `delete all but the newest N backups; default ${DEFAULT_KEEP}` },
      ...TRANSFER,
    },
    examples: ["backup create backups --context prod/admin"],
    run: (call) => create(call, world),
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
