// The committed settings of one group, and what they allow now (spec/jobs.md §4).

import { encodeJson, hasDurableClaims, hasLimits, PREFIX } from "../journal/job_format.ts";
import type { QueueSettings } from "../journal/job_format.ts";
import type { GroupTracker } from "./group_tracker.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { type RateBucket, RateWindow } from "../journal/rate_window.ts";

const DEFAULTS: QueueSettings = {};

/** The policy of one group on one shard. */
export class GroupPolicy {
  readonly #name: string;
  readonly #on: GroupShard;
  #rate: RateWindow | null = null;
  /** What `applyTo` last saw. */
  #applied: { tracker: GroupTracker; settings: QueueSettings; isRanked: boolean } | null = null;

  constructor(name: string, on: GroupShard) {
    this.#name = name;
    this.#on = on;
  }

  get settings(): QueueSettings {
    return this.#on.journal.jobs.settings.get(this.#name) ?? DEFAULTS;
  }

  get isConfigured(): boolean {
    return this.settings !== DEFAULTS;
  }

  /** Whether claims are journaled. */
  get isDurable(): boolean {
    return hasDurableClaims(this.settings);
  }

  /** Whether prefetching could delay a job that has priority, or exceed a limit. */
  get isLimited(): boolean {
    return this.#isRanked || hasLimits(this.settings);
  }

  /** When the rate allows a delivery again, if it is used up; otherwise `Infinity`. */
  get opensMs(): number {
    return this.#rate?.opensMs ?? Infinity;
  }

  /** Lanes cost memory, so only groups with settings have priorities. */
  get #isRanked(): boolean {
    return this.#on.journal.jobs.hasPriorities && this.isConfigured;
  }

  /** Brings the tracker and the rate up to date with the settings. */
  applyTo(tracker: GroupTracker): void {
    const { settings } = this;
    const isRanked = this.#isRanked;
    const last = this.#applied;
    if (last?.tracker === tracker && last.settings === settings && last.isRanked === isRanked) {
      return;
    }
    this.#applied = { tracker, settings, isRanked };
    const { attempts, concurrency = Infinity, key_concurrency, rate_max, rate_per_ms } = settings;
    const perKey = key_concurrency ?? (isRanked ? Infinity : null);
    tracker.setRules({ attempts, concurrency, perKey });
    const { journal, environment: { nowMs, wallMs } } = this.#on;
    const used = this.#rate?.store(nowMs(), wallMs()) ?? journal.jobs.rates.get(this.#name);
    this.#rate = rate_max === undefined ? null : new RateWindow(rate_max, rate_per_ms!);
    if (used !== undefined) this.#rate?.restore(used, nowMs(), wallMs());
  }

  /** Deliveries that the pause and the rate allow now. */
  allowance(): number {
    const allowance = this.#rate?.allowance(this.#on.environment.nowMs()) ?? Infinity;
    return this.settings.paused ? 0 : allowance;
  }

  /** Counts deliveries against the rate, if there is one. */
  spend(count: number): RateBucket | null {
    return count === 0 ? null : this.#rate?.spend(count, this.#on.environment.nowMs()) ?? null;
  }

  /** Journals what was spent, so that a failover grants no new burst. @throws {StorageError} */
  storeRate(): Promise<unknown> | null {
    if (this.#rate === null) return null;
    const { journal, environment: { nowMs, wallMs } } = this.#on;
    return journal.write(PREFIX.rate + this.#name, encodeJson(this.#rate.store(nowMs(), wallMs())));
  }
}
