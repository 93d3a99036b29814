// Samples a namespace's streams in turn. Rule: a round has a budget of requests, so an open tab
// costs the brokers the same however many streams there are.

import type { NamespaceView } from "@felix/client";
import type { StreamInfo } from "@felix/client/admin";
import { groupsOf } from "../queues/groups.ts";
import { tailOf } from "../streams/offsets.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { Activity, type Totals } from "./activity.ts";

/** A round ends with the stream that reaches this many requests. */
const ROUND_REQUESTS = 40;
const HISTORY_MS = 10 * 60_000;

/** One point of the charts. */
export interface Point extends Totals {
  readonly atMs: number;
}

/** The activity of one namespace, since the page was opened. */
export class Sampler {
  readonly activity: Activity = new Activity();
  /** Oldest first. */
  points: readonly Point[] = [];
  /** Why a stream could not be sampled at its last turn, by its name. */
  readonly failures: Map<string, Error> = new Map();
  /** Whether a round has finished. */
  hasRun = false;
  #next = 0;

  /** Samples the next of `streams`, which are durable. */
  async round(view: NamespaceView, streams: readonly StreamInfo[]): Promise<void> {
    const due: StreamInfo[] = [];
    for (let requests = 0; requests < ROUND_REQUESTS && due.length < streams.length;) {
      const stream = streams[this.#next++ % streams.length]!;
      requests += stream.shards + 1;
      due.push(stream);
    }
    await Promise.all(due.map((stream) => this.#sample(view, stream)));
    const names = new Set(streams.map(({ name }) => name));
    for (const name of this.failures.keys()) if (!names.has(name)) this.failures.delete(name);
    this.activity.forget((name) => !names.has(name) || this.failures.has(name));
    this.hasRun = true;
    const atMs = Date.now();
    const recent = this.points.filter((point) => point.atMs > atMs - HISTORY_MS);
    if (this.activity.size > 0) this.points = [...recent, { atMs, ...this.activity.totals() }];
  }

  async #sample(view: NamespaceView, { name, shards }: StreamInfo): Promise<void> {
    try {
      const stream = view.stream(name);
      const [groups, tails] = await Promise.all([
        ifOffered(groupsOf(view, name)),
        ifOffered(Promise.all(Array.from({ length: shards }, (_, shard) => tailOf(stream, shard)))),
      ]);
      this.failures.delete(name);
      if (tails === null) return;
      const records = tails.reduce((sum, tail) => sum + Number(tail), 0);
      this.activity.record(name, { atMs: performance.now(), records, groups: groups ?? [] });
    } catch (error) {
      this.failures.set(name, error as Error);
    }
  }
}
