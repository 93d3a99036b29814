// Samples the groups of a namespace's streams in turn. Rule: each round queries a fixed number of
// streams, so the load from an open tab does not grow with the number of streams.

import type { NamespaceView } from "@felix/client";
import { groupsOf } from "../queues/groups.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { Activity, type Totals } from "./activity.ts";
import { extended, type Point } from "./history.ts";

const ROUND_STREAMS = 20;

/** Samples the consumer groups of one namespace while the page is open. */
export class GroupSampler {
  readonly activity: Activity = new Activity();
  /** Chart points, oldest first. */
  points: readonly Point<keyof Totals>[] = [];
  /** The error from each stream whose last sample failed, by stream name. */
  readonly failures: Map<string, Error> = new Map();
  /** Whether `round` has finished at least once. */
  hasRun = false;
  #next = 0;

  /** Samples the groups of the next few `streams`, round-robin. The streams must be durable. */
  async round(view: NamespaceView, streams: readonly string[]): Promise<void> {
    await Promise.all(Array.from(
      { length: Math.min(ROUND_STREAMS, streams.length) },
      () => this.#sample(view, streams[this.#next++ % streams.length]!),
    ));
    const names = new Set(streams);
    for (const name of this.failures.keys()) if (!names.has(name)) this.failures.delete(name);
    this.activity.forget((name) => !names.has(name) || this.failures.has(name));
    this.hasRun = true;
    if (this.activity.size === 0) return;
    this.points = extended(this.points, { atMs: Date.now(), ...this.activity.totals() });
  }

  async #sample(view: NamespaceView, name: string): Promise<void> {
    try {
      const groups = await ifOffered(groupsOf(view, name));
      this.failures.delete(name);
      if (groups !== null) this.activity.record(name, { atMs: performance.now(), groups });
    } catch (error) {
      this.failures.set(name, error as Error);
    }
  }
}
