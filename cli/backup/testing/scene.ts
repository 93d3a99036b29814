// A cluster, a backup directory and a clock in memory, on which tests run `felix backup`. Rule:
// time passes only when a test moves it or a command sleeps.

import { Buffer } from "node:buffer";
import type { Random } from "../../../tests/simulation/random.ts";
import { Call } from "../../call.ts";
import { parseCommandLine } from "../../command_line.ts";
import type { CommandHost } from "../../host.ts";
import { backupCommands } from "../backup_commands.ts";
import type { Manifest, SavedLog } from "../manifest.ts";
import { MemoryVolume } from "./memory_volume.ts";
import { ModelCluster, RECORD_BYTES } from "./model_cluster.ts";
import { microtasks, Process } from "./process.ts";

/** A command that has been started. */
export interface Running {
  readonly process: Process;
  /** Its standard output and its standard error so far. */
  readonly printed: string[];
  /** Never settles if the process is killed. */
  readonly ended: Promise<void>;
  /** Sends it a signal to stop, and waits for its end. */
  stop(): Promise<void>;
}

/** Commands never yield to timers, so one that does not end would hang its test. */
const MAX_SLEEPS = 10_000;

export class Scene {
  readonly volume = new MemoryVolume();
  cluster: ModelCluster = this.newCluster();
  nowMs = Date.parse("2030-01-01T00:00:00Z");
  /** The number of manifests that have been written. */
  written = 0;
  /** Called just before a manifest is written. */
  onManifest = (_: Manifest): void => {};
  /** Called when a command connects. */
  onOpen = (_: Process): void => {};
  readonly #random: Random;
  #counter = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  newCluster(): ModelCluster {
    return new ModelCluster(() => ++this.#counter, () => this.nowMs);
  }

  /** Starts `felix backup LINE`. The directory is `DIR`. */
  start(line: string, cluster?: ModelCluster): Running {
    const process = new Process(this.#random);
    const volume = this.volume.of(process, {
      replacing: (path, text) => {
        if (!path.includes("backup-")) return;
        this.written++;
        this.onManifest(JSON.parse(text).content);
      },
      removing() {},
    });
    let sleeps = 0;
    const sleep = async (ms: number): Promise<void> => {
      await process.step();
      if (++sleeps > MAX_SLEEPS) throw new Error(`${line} does not end`);
      this.nowMs += Math.ceil(ms);
    };
    const open = () =>
      process.step(() => {
        this.onOpen(process);
        return (cluster ?? this.cluster).site(process);
      });
    const clock = { nowMs: () => this.nowMs, monotonicMs: () => this.nowMs, sleep };
    const commands = backupCommands({ volume, clock, open });
    const printed: string[] = [];
    const stopped = new AbortController();
    const host: Partial<CommandHost> = {
      out: (text) => printed.push(String(text)),
      err: (text) => printed.push(text),
      onStop(stop) {
        stopped.signal.addEventListener("abort", stop);
        return () => stopped.signal.removeEventListener("abort", stop);
      },
    };
    const parsed = parseCommandLine(commands, ["backup", ...line.split(" ")]);
    if ("help" in parsed) throw new Error(`${line} is no command`);
    const call = new Call(host as CommandHost, parsed.args, parsed.flags);
    const ended = Promise.resolve(parsed.command.run(call));
    const stop = () => {
      stopped.abort();
      return ended;
    };
    return { process, printed, ended, stop };
  }

  /** Runs `felix backup LINE`, and returns what it printed. */
  async run(line: string, cluster?: ModelCluster): Promise<string> {
    const { printed, ended } = this.start(line, cluster);
    await ended;
    return printed.join("");
  }

  /** Lets the commands run until `isDone`. */
  async until(isDone: () => boolean): Promise<void> {
    for (let turn = 0; !isDone(); turn++) {
      if (turn > 1_000_000) throw new Error(`this never came true: ${isDone}`);
      await microtasks(10);
    }
  }

  /** Waits until `count` more manifests have been written. */
  rounds(count: number): Promise<void> {
    const goal = this.written + count;
    return this.until(() => this.written >= goal);
  }

  /** The manifests in the directory, oldest first. */
  manifests(): Manifest[] {
    return [...this.volume.files].filter(([path]) => path.includes("backup-"))
      .map(([, { bytes }]): Manifest => JSON.parse(new TextDecoder().decode(bytes)).content)
      .sort((one, other) => one.number - other.number);
  }

  /** The fsynced records of a log, from its base on. */
  recordsOf({ base, pieces }: SavedLog): Buffer[] {
    const bytes = Buffer.concat(pieces.map(({ file, bytes }) => {
      const held = this.volume.files.get(`DIR/data/${file}`);
      return held?.bytes.subarray(0, Math.min(bytes, held.syncedBytes)) ?? new Uint8Array();
    }));
    const records: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += RECORD_BYTES) {
      if (bytes.readUInt32BE(at + 8) >= base) records.push(bytes.subarray(at, at + RECORD_BYTES));
    }
    return records;
  }
}
