// Fails each disk call of a workload in turn, in every way that Linux can, and lets the workload
// continue, reopen or restart. After that, a power loss must leave everything acknowledged. Only a
// typed error may escape, and a page that stays unreadable must not make recovery drop anything.

import { assert, assertEquals } from "@std/assert";
import { RaftError } from "@felix/raft";
import { CRASH_SHAPES, type DiskOperation, SimulatedDisk, StorageError } from "@felix/storage";
import { everyWay } from "./crash_points.ts";

/** A program on a disk, with its model of what was acknowledged. */
export interface Workload {
  /** Its script: work, and the ways in which the process ends and starts again in between. */
  readonly script: readonly Step[];
  /** Opens everything, which it checks against the model. */
  open(disk: SimulatedDisk): Promise<void>;
  close(): Promise<void>;
  /** Acknowledged work that is possible in any state. */
  write(): Promise<void>;
  /** Checks a disk after a power loss, without changing the model. */
  check(disk: SimulatedDisk): Promise<void>;
}

type Restart = "reopen" | "kill" | "kill and evict" | "power loss";
export type Step = Restart | (() => Promise<unknown>);

/** What the program does after a failure. */
const REACTIONS = ["continue", "reopen", "kill", "kill and evict"] as const;
type Reaction = typeof REACTIONS[number];

type Call =
  | { readonly kind: DiskOperation | "lookup" }
  | { readonly kind: "read"; readonly path: string; readonly at: number; readonly length: number };

const WAYS = {
  read: ["short", "unreadable once", "partly unreadable once", "unreadable permanently"],
  write: ["error", "short", "error halfway", "full"],
  create: ["error", "full"],
} as const;
type Way = typeof WAYS[keyof typeof WAYS][number];

/** A sample has one in this many faults. */
const SAMPLE = 7;

/** How many calls a workload makes, and how many runs with a fault passed. */
export interface Swept {
  readonly calls: number;
  readonly runs: number;
}

/** Sweeps the workloads that `create` makes. Without `everyWay`, only a sample of the faults. */
export async function everyFault(create: () => Workload): Promise<Swept> {
  const whole = new Run(create(), -1, "error", "continue");
  await whole.run();
  let runs = 0;
  for (const [at, { kind }] of whole.calls.entries()) {
    const ways: readonly Way[] = kind in WAYS ? WAYS[kind as keyof typeof WAYS] : ["error"];
    // What a failed sync leaves behind depends on the reaction, so none of those is skipped.
    const cases = kind === "sync" || kind === "syncDirectory"
      ? REACTIONS.map((reaction) => ({ way: ways[0]!, reaction }))
      : ways.map((way, turn) => ({ way, reaction: REACTIONS[(at + turn) % REACTIONS.length]! }));
    for (const [turn, { way, reaction }] of cases.entries()) {
      if (!everyWay && (at * 5 + turn) % SAMPLE !== 0) continue;
      runs++;
      await new Run(create(), at, way, reaction).run().catch((cause) => {
        throw new Error(`call ${at} (${kind}): ${way}, then ${reaction}`, { cause });
      });
    }
  }
  return { calls: whole.calls.length, runs };
}

/** A script of `rounds` writes between each two starts. */
export function scriptOf(rounds: number, write: () => Promise<unknown>): Step[] {
  const writes = Array.from({ length: rounds }, () => write);
  return [...writes, "power loss", ...writes, "kill", write, "reopen", write];
}

/** Waits for all of `work`, and then throws its first failure. */
export async function all(work: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}

function isTyped(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.every(isTyped);
  return error instanceof StorageError || error instanceof RaftError;
}

/** One run of a workload, in which call number `failing` fails. */
class Run {
  readonly calls: Call[] = [];
  #disk = new SimulatedDisk();
  /** The file that has a permanently unreadable byte. */
  #unreadable: string | null = null;

  constructor(
    readonly workload: Workload,
    readonly failing: number,
    readonly way: Way,
    readonly reaction: Reaction,
  ) {}

  get #hasFailed(): boolean {
    return this.failing >= 0 && this.calls.length > this.failing;
  }

  async run(): Promise<void> {
    const { workload, reaction } = this;
    let isOpen = false;
    for (const step of ["kill", ...workload.script] as const) {
      const succeeded = await this.#attempt(
        typeof step === "string" ? this.#restart(step) : step(),
      );
      assert(succeeded || this.#hasFailed, "the workload fails without a fault");
      isOpen = succeeded || typeof step !== "string";
      if (this.#hasFailed) break;
    }
    if (this.failing < 0) {
      this.#disk.beforeCall = this.#disk.beforeRead = null;
      return await this.#cutPower(0);
    }
    assert(this.#hasFailed, "the workload is not deterministic");
    if (reaction === "continue" && isOpen) {
      await this.#attempt(workload.write());
      await this.#cutPower(0);
    }
    // A start that fails ends the process.
    const restart = reaction === "continue" ? "reopen" : reaction;
    if (!await this.#attempt(this.#restart(restart === "reopen" && !isOpen ? "kill" : restart))) {
      assert(this.#unreadable !== null, "it does not open, although the fault has passed");
      await this.#failsUntouched();
      this.#heal(this.#disk);
      await this.#restart("kill");
    }
    await this.#cutPower(0);
    this.#heal(this.#disk);
    if (!await this.#attempt(workload.write())) {
      assert(this.#unreadable !== null, "it takes no write, although the fault has passed");
    }
    await this.#cutPower(0);
    await this.#cutPower(this.failing + 1);
  }

  /** Whether `work` succeeds. */
  async #attempt(work: Promise<unknown>): Promise<boolean> {
    try {
      await work;
      return true;
    } catch (error) {
      if (!isTyped(error)) throw error;
      return false;
    }
  }

  async #restart(how: Restart): Promise<void> {
    if (how === "reopen") await this.#attempt(this.workload.close());
    const old = this.#disk;
    const disk = this.#disk = how === "power loss"
      ? old.afterCrash({ names: "lost", data: "torn" })
      : old.afterKill();
    if (how === "kill and evict") disk.dropCache();
    old.beforeCall = old.beforeRead = null;
    disk.beforeCall = (kind) => this.#call({ kind });
    disk.beforeRead = (path, at, length) => this.#call({ kind: "read", path, at, length });
    await this.workload.open(disk);
  }

  #call(call: Call): void {
    const { way } = this;
    const disk = this.#disk;
    disk.maxReadBytes = disk.maxWriteBytes = Infinity;
    if (this.calls.push(call) - 1 !== this.failing) return;
    if (call.kind === "lookup") throw new StorageError("io", "a simulated lookup failed");
    if (call.kind === "read") {
      const half = call.length >> 1;
      if (way === "short") return void (disk.maxReadBytes = Math.max(1, half));
      const start = way === "unreadable once" ? call.at : call.at + half;
      const failures = way === "unreadable permanently" ? Infinity : 1;
      if (failures > 1) this.#unreadable = call.path;
      disk.makeUnreadable(call.path, { start, end: start + 1, failures });
    } else if (way === "short") disk.maxWriteBytes = 5;
    else if (way === "error halfway") disk.fail({ operation: "write", code: "io", afterBytes: 9 });
    else disk.fail({ operation: call.kind, code: way === "full" ? "full" : "io" });
  }

  /** Checks that another start fails too, and changes no segment. */
  async #failsUntouched(): Promise<void> {
    const segments = () =>
      this.#disk.paths().filter((path) => path.endsWith(".log"))
        .map((path) => `${path} ${this.#disk.bytes(path).toHex()}`);
    const before = segments();
    if (!await this.#attempt(this.#restart("kill"))) assertEquals(segments(), before);
  }

  #heal(disk: SimulatedDisk): void {
    if (this.#unreadable === null) return;
    for (const path of disk.paths()) disk.makeUnreadable(path, null);
  }

  async #cutPower(shape: number): Promise<void> {
    const left = this.#disk.afterCrash(CRASH_SHAPES[shape % CRASH_SHAPES.length]!);
    this.#heal(left);
    await this.workload.check(left);
  }
}
