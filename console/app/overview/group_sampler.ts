// Samples the groups of a namespace's streams in turn. Rule: a round asks for a fixed number of
// streams, so an open tab costs the brokers the same however many there are.

import type { NamespaceView } from "@felix/client";
import { groupsOf } from "../queues/groups.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { Activity, type Totals } from "./activity.ts";
import { extended, type Point } from "./history.ts";

const ROUND_STREAMS = 20;

/** The groups of one namespace, since the page was opened. */
export class GroupSampler {
  readonly activity: Activity = new Activity();
  /** Oldest first. */
  points: readonly Point<keyof Totals>[] = [];
  /** Why a stream could not be sampled at its last turn, by its name. */
  readonly failures: Map<string, Error> = new Map();
  /** Whether a round has finished. */
  hasRun = false;
  #next = 0;

  /** Samples the next of `streams`, which are durable. */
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
