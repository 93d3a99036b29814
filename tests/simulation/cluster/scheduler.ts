// Virtual time and the simulated processes that share it. One event runs at a time, followed by all
// of its microtasks; the async context says which process the running code belongs to.

import { MemoryNetwork } from "@felix/transport/memory";
import type { MemoryHost, MemoryLink } from "@felix/transport/memory";
import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { setImmediate } from "node:timers";
import { EventQueue } from "../event_queue.ts";
import { Random } from "../random.ts";
import { beginEvent } from "./spin_watch.ts";
import type { Distance } from "./distance.ts";

/** One packet in a hundred takes up to this many times the usual latency. */
export const SLOWEST_PACKET = 20;

const context = new AsyncLocalStorage<SimulatedProcess>();

/** The process that the calling code runs in; `undefined` outside a simulation. */
export const currentProcess = (): SimulatedProcess | undefined => context.getStore();

export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The clock, randomness, network and trace of one run. */
export class Scheduler {
  /** The link to a distant machine, if there is one. */
  distance: Distance | null = null;
  readonly events = new EventQueue();
  readonly network = new MemoryNetwork();
  readonly random: Random;
  /** Predicates that return whether packets from one named process to another are dropped. */
  readonly partitions = new Set<(from: string, to: string) => boolean>();
  /** The process that ran last, and so the source of an unhandled rejection. */
  lastProcess: SimulatedProcess | null = null;
  /** The resident memory of a process that has nothing to send. */
  idleResidentBytes = 200 * 2 ** 20;
  /** Unix time of virtual time 0. */
  startMs = Date.UTC(2025, 0, 1);
  /** Whether any wall clock has been wrong, in which case expiries and delays may be wrong too. */
  hasClockJumped = false;
  /** Wall clock readings just before and after each clock step. */
  readonly clockSteps: { readonly fromMs: number; readonly toMs: number }[] = [];
  readonly violations: string[] = [];
  readonly #latencyMs: number;
  readonly #digest = createHash("sha256");
  readonly #print: (line: string) => void;

  constructor(seed: number, latencyMs: number, print: (line: string) => void) {
    this.random = new Random(~seed);
    this.#latencyMs = latencyMs;
    this.#print = print;
  }

  /** The true Unix time, regardless of the calling process's clock. */
  wallMs(): number {
    return Math.floor(this.startMs + this.events.now);
  }

  /** Adds a line to the trace, and returns it with its virtual time in milliseconds. */
  trace(source: string, text: string): string {
    const line = `${this.events.now.toFixed(1).padStart(9)} ${source} ${text}`;
    this.#digest.update(line);
    this.#print(line);
    return line;
  }

  /** Records a violation, which fails the run. */
  violated(what: string): void {
    this.trace("VIOLATION", what);
    this.violations.push(what);
  }

  /** Ends the trace and returns its digest, which also covers `history`. */
  digest(history: Iterable<string>): string {
    for (const part of history) this.#digest.update(part);
    return this.#digest.update(`${this.events.count}`).digest("hex").slice(0, 16);
  }

  /** Random latency of one packet, occasionally a long one; `null` if a partition drops it. */
  latencyMs(from: string, to: string): number | null {
    for (const drops of this.partitions) if (drops(from, to)) return null;
    const most = this.random.chance(0.01) ? SLOWEST_PACKET : 1.5;
    return this.#latencyMs * this.random.between(0.5, most);
  }
}

/** A process that can be paused and killed. */
export class SimulatedProcess implements MemoryHost {
  /** How far this process's wall clock is ahead of true time. */
  wallOffsetMs = 0;
  /** Extra latency of this process's packets, by receiver name. */
  readonly delaysMs = new Map<string, number>();
  /** The links that limit this process's bandwidth, by receiver name. */
  readonly links = new Map<string, MemoryLink>();
  #clock = { rate: 1, offsetMs: 0 };
  #state: "running" | "paused" | "dead" = "running";
  readonly #backlog: (() => void)[] = [];

  constructor(readonly scheduler: Scheduler, readonly name: string, readonly address: string) {}

  get isDead(): boolean {
    return this.#state === "dead";
  }

  /** The process's simulated RSS, which grows with what its clients have not yet taken. */
  get residentBytes(): number {
    return this.scheduler.idleResidentBytes + this.scheduler.network.unsentBytes(this);
  }

  nowMs(): number {
    return this.scheduler.events.now;
  }

  /** The value of `performance.now()` in this process. */
  monotonicMs(): number {
    return this.nowMs() * this.#clock.rate + this.#clock.offsetMs;
  }

  /** Changes the speed of the process's monotonic clock, but not of its timers. */
  setClockRate(rate: number): void {
    this.#clock = { rate, offsetMs: this.monotonicMs() - this.nowMs() * rate };
  }

  after(delayMs: number, task: () => void, isCancelled?: () => boolean): void {
    this.scheduler.events.after(delayMs, () => {
      if (this.#state === "dead" || isCancelled?.()) return;
      if (this.#state === "paused") {
        return void this.#backlog.push(() => this.after(0, task, isCancelled));
      }
      this.scheduler.lastProcess = this;
      beginEvent(this.scheduler.events.count);
      try {
        context.run(this, task);
      } catch (error) {
        this.uncaught(error);
      }
      return new Promise((resolve) => setImmediate(resolve));
    });
  }

  latencyMs(to: SimulatedProcess): number | null {
    const usualMs = this.isDead ? null : this.scheduler.latencyMs(this.name, to.name);
    const farMs = this.scheduler.distance?.(this.address, to.address)?.delayMs ?? 0;
    return usualMs === null ? null : usualMs + farMs + (this.delaysMs.get(to.name) ?? 0);
  }

  linkTo(to: SimulatedProcess): MemoryLink | undefined {
    return this.links.get(to.name) ?? this.scheduler.distance?.(this.address, to.address)?.link;
  }

  /** Reports an error that would end a real process. */
  uncaught(error: unknown): void {
    if (this.isDead) return;
    const text = error instanceof Error ? error.stack : String(error);
    this.scheduler.violated(`uncaught error in ${this.name}: ${text}`);
  }

  /** Suspends the process's timers and packets, as SIGSTOP does. */
  pause(): void {
    if (this.#state === "running") this.#state = "paused";
  }

  resume(): void {
    if (this.#state !== "paused") return;
    this.#state = "running";
    for (const schedule of this.#backlog.splice(0)) schedule();
  }

  /** Kills the process: it runs no further event and sends no further packet. */
  kill(): void {
    this.#state = "dead";
    this.scheduler.network.release(this);
  }
}
