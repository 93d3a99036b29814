// The leader's in-memory view of brokers' disks, clocks and certificates (spec/controlplane.md
// §7.8). It is never written to the Raft log. Broker clocks are compared using the leader's
// monotonic clock, so the leader's wall clock has no vote.

import { machineOf, workerOf } from "@felix/service";
import type { HealthReport, NodeHealth } from "../model/node_schemas.ts";
import type { Node } from "../model/records.ts";
import type { DiskSpace, Impairment } from "../placement/input.ts";
import type { NodeIncarnation } from "../state/command.ts";
import { type MachineReport, SickMachines } from "./sick_machines.ts";

/** Two clocks agree if they differ by at most this many milliseconds. */
export const CLOCK_TOLERANCE_MS = 5000;

/** Two heartbeats show the same clock if their readings differ by at most this much. */
const SAME_CLOCK_MS = 1000;

/** A broker takes its disk for hung, and refuses to replicate, if no fsync ends for this long. */
const HUNG_FSYNC_MS = 5000;

/** The time on which most brokers agree. */
export interface MajorityClock {
  /** The wall time on which the brokers agree, minus the leader's monotonic time. */
  readonly baseMs: number;
  /** How many brokers agree. */
  readonly brokers: number;
}

interface Reported {
  readonly incarnation: number;
  readonly atMs: number;
  /** The broker's last health report; `undefined` if it runs a release that sends none. */
  readonly report: HealthReport | undefined;
  /** The wall time in that report, minus its arrival time; `NaN` if it has none. */
  readonly readMs: number;
  /** The broker's wall time minus the leader's monotonic time: the last credible `readMs`. */
  readonly baseMs: number;
}

/** The latest report of each broker. Times are monotonic milliseconds. */
export class FleetHealth {
  readonly #reported = new Map<string, Reported>();
  readonly #sick = new SickMachines();
  readonly #maxAgeMs: number;

  /** Clock reports older than `maxAgeMs` do not count toward the majority. */
  constructor(maxAgeMs: number) {
    this.#maxAgeMs = maxAgeMs;
  }

  /** Records a health report; returns whether the broker's fitness to lead has changed. */
  hear(beat: NodeIncarnation, report: HealthReport | undefined, nowMs: number): boolean {
    const { node_id, incarnation } = beat;
    const before = this.#reported.get(node_id);
    const readMs = (report?.clock?.wall_millis ?? NaN) - nowMs;
    // A delayed heartbeat looks like a clock that was set back, so that needs a second witness.
    const isAdmitted = report?.clock?.is_wrong || before?.report?.clock?.is_wrong;
    const mayBeLate = before?.incarnation === incarnation && !isAdmitted &&
      readMs < before.baseMs && before.baseMs - readMs <= this.#maxAgeMs &&
      Math.abs(readMs - before.readMs) > SAME_CLOCK_MS;
    const baseMs = mayBeLate ? before.baseMs : readMs;
    this.#reported.set(node_id, { incarnation, atMs: nowMs, report, readMs, baseMs });
    return impairmentIn(before?.report) !== impairmentIn(report);
  }

  /**
   * Compares the machines with one another. `lostPeers` has an entry for each broker that was heard
   * recently: the brokers that have stopped responding to it without shutting down.
   */
  compare(
    nodes: readonly Node[],
    lostPeers: ReadonlyMap<string, readonly string[]>,
    nowMs: number,
  ): void {
    const reports = new Map<string, MachineReport>();
    for (const [machine, workers] of Map.groupBy(nodes, ({ node_id }) => machineOf(node_id))) {
      const heard = workers.filter(({ node_id }) => lostPeers.has(node_id));
      const lost = heard.flatMap(({ node_id }) => lostPeers.get(node_id) ?? []);
      reports.set(machine, {
        isHeard: heard.length > 0,
        slowFsyncMs: Math.max(
          0,
          ...heard.map((node) => this.#of(node)?.report?.slow_fsync_ms ?? 0),
        ),
        suspects: new Set(lost.map(machineOf).filter((other) => other !== machine)),
      });
    }
    this.#sick.observe(reports, nowMs);
  }

  /** The brokers that should not lead, and why. */
  impaired(nodes: Iterable<Node>, nowMs: number): Map<string, Impairment> {
    return new Map([...nodes].flatMap((node) => {
      const impairment = impairmentIn(this.#of(node)?.report) ??
        this.#sick.sicknessOf(machineOf(node.node_id), nowMs);
      return impairment === null ? [] : [[node.node_id, impairment] as const];
    }));
  }

  /** See `PlacementInput.backgroundFsync`. */
  backgroundFsync(nodes: readonly Node[]): Map<string, Set<string>> {
    return new Map(nodes.flatMap((node) => {
      const { fsync_mode, slow_fsync_ms = 0, journal_shards = [] } = this.#of(node)?.report ?? {};
      const isDeferred = fsync_mode === "periodic" || fsync_mode === "none";
      if (!isDeferred || slow_fsync_ms >= HUNG_FSYNC_MS) return [];
      return [[node.node_id, new Set(journal_shards.map((label) => `${label}/stream`))] as const];
    }));
  }

  /** The disk of each broker that has sent a heartbeat; `null` if it does not report its disk. */
  disks(nodes: readonly Node[]): Map<string, DiskSpace | null> {
    return new Map(nodes.flatMap((node) => {
      const reported = this.#of(node);
      return reported === undefined ? [] : [[node.node_id, reported.report?.disk ?? null] as const];
    }));
  }

  /** The wall time on which a majority of all brokers, counting down ones, agree; or `null`. */
  majority(nodes: Iterable<Node>, nowMs: number): MajorityClock | null {
    const bases: number[] = [];
    let voters = 0;
    for (const node of nodes) {
      // Skip additional workers: a machine has one clock, so it counts once toward the majority.
      if (node.status.lifecycle === "left" || workerOf(node.node_id) > 1) continue;
      const reported = this.#of(node);
      const clock = reported?.report?.clock;
      if (reported !== undefined && clock === undefined) continue;
      voters++;
      if (clock === undefined || nowMs - reported!.atMs > this.#maxAgeMs) continue;
      bases.push(reported!.baseMs);
    }
    bases.sort((one, other) => one - other);
    const median = bases[bases.length >> 1] ?? NaN;
    const brokers = bases.filter((base) => Math.abs(base - median) <= CLOCK_TOLERANCE_MS).length;
    return 2 * brokers > voters ? { baseMs: median, brokers } : null;
  }

  /** A broker's health as the API shows it; `undefined` if it has not reported to this leader. */
  shown(node: Node, majority: MajorityClock | null): NodeHealth | undefined {
    const reported = this.#of(node);
    if (reported?.report === undefined) return undefined;
    const { clock, ...given } = reported.report;
    const fsyncMs = given.slow_fsync_ms;
    const isFromLoad = fsyncMs !== undefined &&
      this.#sick.isFromLoad(machineOf(node.node_id), fsyncMs, reported.atMs);
    const rest = isFromLoad ? { ...given, is_slow_from_load: true } : given;
    if (clock === undefined) return rest;
    const offset_ms = majority && Math.round(reported.baseMs - majority.baseMs);
    return { ...rest, clock: { offset_ms, is_wrong: clock.is_wrong } };
  }

  #of({ node_id, status }: Node): Reported | undefined {
    const reported = this.#reported.get(node_id);
    return reported?.incarnation === status.incarnation ? reported : undefined;
  }
}

function impairmentIn(report: HealthReport | undefined): "clock" | "disk" | null {
  return report?.clock?.is_wrong ? "clock" : report?.disk?.is_low ? "disk" : null;
}
