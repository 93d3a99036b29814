// `felix log`: dump, verify and repair a log without a broker. All output goes through the host.
// Exit codes: 0 intact, 1 damaged or refused, 2 bad arguments.

import type { Disk } from "../disk/disk.ts";
import type { LogRecord } from "../format/record.ts";
import { DEFAULT_LOG_SETTINGS } from "../log/settings.ts";
import type { LogSettings } from "../log/settings.ts";
import { sharedFiles } from "../shared_fsync/shared_files.ts";
import { StorageError } from "../storage_error.ts";
import { parseCommand, USAGE } from "./command_line.ts";
import type { Command } from "./command_line.ts";
import { LogDump } from "./dump_log.ts";
import { inspectLog } from "./inspect_log.ts";
import type { LogInspection } from "./inspect_log.ts";
import {
  damageText,
  inspectionLines,
  lostLine,
  missingLines,
  repairedLine,
} from "./inspection_text.ts";
import { isLogDirectory, logDirectories, rootOf } from "./log_directories.ts";
import { recordJson, recordLine } from "./record_text.ts";
import { repairLog, salvageOf } from "./repair_log.ts";
import { replayedDisk } from "./replayed_disk.ts";
import { visible } from "./visible_text.ts";

export interface CommandHost {
  readonly disk: Disk;
  /** Wall clock, microseconds since 1970. */
  readonly nowMicros: () => number;
  /** Absolute directory against which relative paths are resolved. */
  readonly here: string;
  /** Identifies this process in the lock file while a repair runs. */
  readonly owner: string;
  /** Text for stderr if a directory has files of another user than its own. */
  readonly ownerWarning?: (directory: string) => string;
  /** Writes to stdout; the text includes its line break. */
  out(text: string): void;
  /** Writes to stderr. */
  err(text: string): void;
}

type Verb<Name> = Extract<Command, { verb: Name }>;

export type ExitCode = 0 | 1 | 2;

const SETTINGS: LogSettings = DEFAULT_LOG_SETTINGS;

/** Runs `log VERB DIR ...` and resolves to the exit code. */
export async function runCommand(host: CommandHost, args: readonly string[]): Promise<ExitCode> {
  const command = parseCommand(args, host.here);
  if ("problem" in command) {
    host.err(`felix: ${visible(command.problem)}\n${USAGE}`);
    return 2;
  }
  try {
    if (command.verb !== "help" && !("apply" in command && command.apply)) {
      host = await withSharedFiles(host, command.directory);
    }
    switch (command.verb) {
      case "help":
        host.out(USAGE);
        return 0;
      case "dump":
        return await dump(host, command);
      case "verify":
        return await verify(host, command);
      case "repair":
        return command.apply ? await repair(host, command) : await planRepair(host, command);
    }
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    const { code, message } = error;
    host.err(`felix: ${visible(message)}\n`);
    if (command.verb !== "help" && command.json) {
      host.out(`${JSON.stringify({ error: { code, message } })}\n`);
    }
    return 1;
  }
}

async function dump(host: CommandHost, command: Verb<"dump">): Promise<ExitCode> {
  checkLog(host, command.directory);
  const log = new LogDump(host.disk, command.directory, command.range);
  const line = command.json ? recordJson : (record: LogRecord) => visible(recordLine(record));
  for await (const record of log) host.out(`${line(record)}\n`);
  const { damage } = log;
  if (damage === null) return 0;
  if (command.json) host.out(`${JSON.stringify({ damage })}\n`);
  else host.err(`felix: the log is corrupt from here on: ${visible(damageText(damage))}\n`);
  return 1;
}

async function verify(host: CommandHost, command: Verb<"verify">): Promise<ExitCode> {
  const { disk } = host;
  const { directory, json } = command;
  if (isLogDirectory(disk, directory)) return await verifyLog(host, command);
  const directories = logDirectories(disk, directory);
  if (directories.length === 0) throw new StorageError("io", `${directory} holds no log`);
  const logs: LogInspection[] = [];
  for (const log of directories) {
    const inspection = await inspectLog(disk, log, SETTINGS);
    logs.push(inspection);
    if (!json) host.out(linesText(inspectionLines(inspection)));
  }
  const bad = logs.filter(({ sound }) => !sound).length;
  if (json) host.out(document({ root: directory, sound: bad === 0, logs }));
  else host.out(`logs: ${logs.length}, damaged: ${bad}\n`);
  return bad === 0 ? 0 : 1;
}

async function verifyLog(
  host: CommandHost,
  { directory, json }: { readonly directory: string; readonly json: boolean },
): Promise<ExitCode> {
  checkLog(host, directory);
  const inspection = await inspectLog(host.disk, directory, SETTINGS);
  host.out(json ? document(inspection) : linesText(inspectionLines(inspection)));
  return inspection.sound ? 0 : 1;
}

/** Prints what a repair would do (`--dry-run`). */
async function planRepair(
  host: CommandHost,
  { directory, json }: Verb<"repair">,
): Promise<ExitCode> {
  checkLog(host, directory);
  const inspection = await inspectLog(host.disk, directory, SETTINGS);
  const { lost } = await salvageOf(host.disk, inspection) ?? { lost: [] };
  if (json) host.out(document({ ...inspection, lost }));
  else {
    const lines = lost.map((records) => lostLine(records, "would be"));
    host.out(linesText([...inspectionLines(inspection), ...lines]));
  }
  return inspection.sound ? 0 : 1;
}

async function repair(
  host: CommandHost,
  { directory, json, isLastReplica }: Verb<"repair">,
): Promise<ExitCode> {
  checkLog(host, directory);
  const shared = sharedFiles(host.disk, rootOf(directory));
  const warn = warnOf(host);
  const result = await repairLog({ ...host, directory, settings: SETTINGS, isLastReplica, warn })
    // The replay comes first, so it also precedes a refusal.
    .finally(() => {
      for (const path of shared.filter((path) => host.disk.fileSize(path) === null)) {
        warn(`wrote the records of ${path} back to their logs`);
      }
      host.err(host.ownerWarning?.(rootOf(directory)) ?? "");
    });
  const inspection = await inspectLog(host.disk, directory, SETTINGS);
  if (json) {
    host.out(document({ ...result, after: inspection }));
  } else {
    const [title, ...rest] = inspectionLines(inspection);
    const done = [
      ...result.lost.map((records) => lostLine(records, "were")),
      ...result.repaired.map(repairedLine),
      ...missingLines(result.missing),
    ];
    host.out(linesText([title!, ...done, ...rest]));
  }
  return inspection.sound ? 0 : 1;
}

/** The host for a command that only reads, whose disk has the shared fsync files' records too. */
async function withSharedFiles(host: CommandHost, directory: string): Promise<CommandHost> {
  const { disk } = host;
  const root = isLogDirectory(disk, directory) ? rootOf(directory) : directory;
  return { ...host, disk: await replayedDisk({ disk, root, warn: warnOf(host) }) };
}

function warnOf(host: CommandHost): (what: string) => void {
  return (what) => host.err(`felix: ${visible(what)}\n`);
}

/** Throws unless `directory` is the directory of a single log. */
function checkLog({ disk }: CommandHost, directory: string): void {
  if (isLogDirectory(disk, directory)) return;
  const isRoot = logDirectories(disk, directory).length > 0;
  const hint = isRoot ? "it is a storage root; name one of the logs below it" : "no segment files";
  throw new StorageError("io", `${directory} is not the directory of a log: ${hint}`);
}

/** Joins lines, escaping them so that a directory name cannot inject a line break. */
function linesText(lines: readonly string[]): string {
  return lines.map((line) => `${visible(line)}\n`).join("");
}

function document(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
