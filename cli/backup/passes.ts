// Brings all shards of a backup to one moment (spec/backup.md §3.1). Rules: the first pass takes
// each shard whole, so the backup has what was acknowledged before it, whatever the clocks say; a
// shard that may end at another moment than the rest is named.

import { FelixError } from "@felix/client";
import { BrokerClocks } from "./broker_clocks.ts";
import type { Moment } from "./broker_clocks.ts";
import type { Copier, Copy, Shards } from "./copier.ts";
import { holdsKafkaGroups, labelOf, resourcesOf, shardId, storedShards } from "./manifest.ts";
import type { Manifest, Metadata, Resource } from "./manifest.ts";
import type { Progress } from "./progress.ts";
import type { Site } from "./site.ts";
import type { Clock } from "./world.ts";

/** Number of shards that a concurrent pass copies at once. */
export const MAX_CONCURRENCY = 32;
const MAX_FURTHER_PASSES = 5;
/** The longest wait before a pass, for clocks that have yet to reach the moment. */
const MAX_WAIT_MS = 500;

interface Shard {
  readonly resource: Resource;
  readonly index: number;
  readonly id: string;
  readonly label: string;
}

/** The passes of one backup. */
export class Passes {
  readonly #site: Site;
  readonly #copier: Copier;
  readonly #progress: Progress;
  readonly #clock: Clock;
  /** The newest metadata, with only the streams and caches that belong in the backup. */
  #metadata: Metadata;
  /** The last finished copy of each shard, by id. */
  readonly #copies: Shards = {};
  /** The ids of the shards that the first pass could not read. */
  readonly #outdated = new Set<string>();
  /** The ids of the shards that the last further pass could not read. */
  readonly #behind = new Set<string>();
  /** The labels of the shards that may have an effect whose cause another shard lacks. */
  readonly #ahead = new Set<string>();
  /** What the latest pass has learned of the brokers' clocks. */
  #clocks = new BrokerClocks();
  /** Whether a stream or cache has been left out since the last pass began. */
  #hasDeletion = false;

  constructor(site: Site, copier: Copier, progress: Progress, clock: Clock, metadata: Metadata) {
    this.#site = site;
    this.#copier = copier;
    this.#progress = progress;
    this.#clock = clock;
    this.#metadata = only(metadata, ({ restoring }) => !restoring);
  }

  /** Copies every shard whole, `concurrency` at once. */
  async first(concurrency: number): Promise<void> {
    const shards = shardsOf(this.#metadata);
    this.#progress.shards = shards.length;
    const copy = async (shard: Shard): Promise<void> => {
      const result = await this.#copy(shard, null);
      if (result instanceof FelixError) this.#outdated.add(shard.id);
      else if (result?.hasAdded && !isKafka(shard)) this.#ahead.add(shard.label);
      this.#progress.shardsDone++;
    };
    // Copy Kafka groups first, so that no committed offset is past the end of its stream's backup.
    await this.#pass(shards.filter(isKafka), concurrency, copy);
    await this.#pass(shards.filter((shard) => !isKafka(shard)), concurrency, copy);
  }

  /** Extends the shards until none is ahead of the others, or the passes are used up. */
  async settle(concurrency: number): Promise<void> {
    for (let pass = 0; pass < MAX_FURTHER_PASSES && this.#ahead.size > 0; pass++) {
      const moment = this.#clocks.moment(this.#clock.monotonicMs());
      const earlyMs = this.#remainingMs(moment);
      // A timer may fire up to a millisecond early.
      if (earlyMs >= 0) await this.#clock.sleep(Math.min(earlyMs + 2, MAX_WAIT_MS));
      try {
        await this.#further(concurrency, moment);
      } catch (error) {
        if (!(error instanceof FelixError)) throw error;
        this.#progress.note(`the shards cannot be brought to one moment: ${error.message}`);
        for (const { id } of this.#movable()) this.#behind.add(id);
        return;
      }
    }
  }

  /** The backup's contents. A shard that could not be read is as in `previous`. */
  async finish(
    previous: Manifest["shards"],
  ): Promise<Pick<Manifest, "metadata" | "shards" | "outdated" | "skewed">> {
    const shards: Shards = {};
    const outdated: string[] = [];
    const skewed = new Set(this.#ahead);
    for (const { id, label } of shardsOf(this.#metadata)) {
      const logs = this.#copies[id];
      shards[id] = logs ? await this.#copier.withoutRemoved(id, logs) : previous[id] ?? [];
      if (this.#outdated.has(id)) outdated.push(label);
      if (this.#behind.has(id)) skewed.add(label);
    }
    await this.#copier.flush();
    const contents = { metadata: this.#metadata, shards, outdated };
    return skewed.size === 0 ? contents : { ...contents, skewed: [...skewed].sort() };
  }

  async #further(concurrency: number, moment: Moment): Promise<void> {
    // If the moment is still to come, as after a clock stepped back, shards that are read later get
    // later records. Only a pass that adds nothing then shows that none is ahead.
    const hasPassed = this.#remainingMs(moment) < 0;
    this.#adopt(await this.#site.metadata());
    // A deletion is an effect without a time, so take everything that may have come before it.
    const until = this.#hasDeletion ? null : moment;
    const changed: string[] = [];
    this.#clocks = new BrokerClocks(this.#clocks);
    this.#hasDeletion = false;
    this.#ahead.clear();
    this.#behind.clear();
    await this.#pass(this.#movable(), concurrency, async (shard) => {
      const result = await this.#copy(shard, until);
      if (result instanceof FelixError) this.#behind.add(shard.id);
      else if (result !== null) {
        if (result.hasAdded && !(result.isCut && hasPassed)) this.#ahead.add(shard.label);
        if (result.hasChanged) changed.push(shard.label);
      }
    });
    // A shard that has not changed ends at the moment, whatever its leader's clock says.
    if (this.#clocks.castDoubtOn(moment, this.#clock.monotonicMs())) {
      for (const label of changed) this.#ahead.add(label);
    }
  }

  #remainingMs(moment: Moment): number {
    return moment.remainingMs(this.#clock.monotonicMs());
  }

  /** Takes over the streams and caches that were created or deleted meanwhile. */
  #adopt(metadata: Metadata): void {
    const resources = resourcesOf(this.#metadata);
    const known = new Map(resources.map((each) => [shardId(each, 0), labelOf(each)]));
    this.#metadata = only(metadata, (each) => {
      return !each.restoring && (known.has(shardId(each, 0)) || !holdsKafkaGroups(each));
    });
    for (const each of resourcesOf(this.#metadata)) known.delete(shardId(each, 0));
    for (const label of known.values()) this.#noteDeletion(label);
  }

  #noteDeletion(label: string): void {
    this.#hasDeletion = true;
    this.#progress.note(`${label} was deleted meanwhile, and is left out`);
  }

  /** The shards that further passes extend. */
  #movable(): Shard[] {
    return shardsOf(this.#metadata).filter((each) =>
      !isKafka(each) && !this.#outdated.has(each.id)
    );
  }

  /** Copies a shard; `null` if its stream or cache has been deleted. */
  async #copy(shard: Shard, moment: Moment | null): Promise<Copy | FelixError | null> {
    const result = await this.#copier.copy(shard.resource, shard.index, this.#clocks, moment);
    if (result === "deleted") {
      const isListed = resourcesOf(this.#metadata).includes(shard.resource);
      if (isListed) this.#noteDeletion(labelOf(shard.resource));
      this.#metadata = only(this.#metadata, (each) => each !== shard.resource);
      this.#ahead.add(shard.label);
      return null;
    }
    if (result instanceof FelixError) {
      this.#progress.note(`${shard.label} cannot be read: ${result.message}`);
    } else {
      this.#copies[shard.id] = result.logs;
    }
    return result;
  }

  /** Calls `step` for each shard, `concurrency` at once. Fails only when no call is running. */
  async #pass(
    shards: readonly Shard[],
    concurrency: number,
    step: (shard: Shard) => Promise<void>,
  ): Promise<void> {
    const waiting = shards.values();
    const errors: unknown[] = [];
    const work = async (): Promise<void> => {
      for (const shard of waiting) {
        if (errors.length > 0) return;
        await step(shard).catch((error) => errors.push(error));
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    if (errors.length > 0) throw errors.find((each) => !(each instanceof FelixError)) ?? errors[0];
  }
}

function only(metadata: Metadata, isKept: (resource: Resource) => boolean): Metadata {
  const streams = metadata.streams.filter(isKept);
  return { ...metadata, streams, caches: metadata.caches.filter(isKept) };
}

/** The shards in the order of the first pass, which is also the manifest's. */
function shardsOf(metadata: Metadata): Shard[] {
  const all = resourcesOf(metadata);
  const ordered = [...all.filter(holdsKafkaGroups), ...all.filter((it) => !holdsKafkaGroups(it))];
  return ordered.flatMap((resource) =>
    storedShards(resource).map((index) => {
      const label = `${labelOf(resource)}/${index}`;
      return { resource, index, id: shardId(resource, index), label };
    })
  );
}

function isKafka({ resource }: Shard): boolean {
  return holdsKafkaGroups(resource);
}
