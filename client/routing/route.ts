// Cached routing of one stream or cache: shard count, key mapping and shard owners. A newer
// generation replaces an older one (spec/client.md §12.3).

import { shardForKey } from "@felix/wire";
import type { BrokerAddress } from "../internal/address.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { StreamRouting } from "../types.ts";

const encoder = new TextEncoder();
/**
 * A reusable buffer: allocating a key's bytes would cost more than the rest of routing a request.
 */
const keyBytes = new Uint8Array(3 * 1024);

/** A shard's last reported owner. */
export interface KnownOwner {
  readonly address: BrokerAddress;
  readonly generation: bigint;
  /** When the owner was reported, on the monotonic clock. */
  readonly reportedMs: number;
}

export class Route {
  readonly kind: "stream" | "cache";
  readonly namespace: string;
  readonly name: string;
  /** Number of shards; `null` = not known. */
  shardCount: number | null = null;
  /** How keys pick a shard. */
  mapping: StreamRouting["mapping"] = "modulo";
  /** Whether the shard leaders have been requested, even if no response arrived. */
  ownersLoaded = false;
  /** When owners were last asked for, on the monotonic clock. */
  ownersAskedMs = -Infinity;
  /** When the shard count was last requested. */
  shardCountAskedMs = -Infinity;
  /** The lookup in flight. */
  loading: Promise<void> | null = null;
  /** The lookup in flight that checks an old shard count. It never rejects. */
  refreshing: Promise<void> | null = null;
  /** Creates the stream or cache if missing; set by the first handle with `{ create: true }`. */
  ensure: (() => Promise<void>) | null = null;
  /** Whether `ensure` has succeeded. */
  isEnsured = false;
  readonly #owners = new Map<number, KnownOwner>();

  constructor(kind: "stream" | "cache", namespace: string, name: string) {
    this.kind = kind;
    this.namespace = namespace;
    this.name = name;
  }

  /** The stream's or cache's qualified name, as `namespace/name`. */
  get resource(): string {
    return `${this.namespace}/${this.name}`;
  }

  /** Stores a stream's shard count and mapping; a change means that the stream was recreated. */
  learnRouting({ shards, mapping }: StreamRouting): void {
    if (this.shardCount !== null && (this.shardCount !== shards || this.mapping !== mapping)) {
      this.reset();
    }
    this.shardCount = shards;
    this.mapping = mapping;
    this.shardCountAskedMs = monotonicMs();
  }

  /** The shard of a key; 0 without a key, `null` if the shard count is unknown. */
  shardOf(key: Uint8Array | null): number | null {
    if (key === null) return 0;
    if (this.shardCount === null) return null;
    return shardForKey(key, this.shardCount, this.mapping === "jumpHash" ? "jump_hash" : "modulo");
  }

  /** The shard of a cache key; 0 if the shard count is unknown. */
  shardOfText(key: string): number {
    if (this.shardCount === null || this.shardCount === 1) return 0;
    const bytes = key.length * 3 <= keyBytes.length
      ? keyBytes.subarray(0, encoder.encodeInto(key, keyBytes).written)
      : encoder.encode(key);
    return this.shardOf(bytes)!;
  }

  owner(shard: number): KnownOwner | undefined {
    return this.#owners.get(shard);
  }

  get hasOwners(): boolean {
    return this.#owners.size > 0;
  }

  /** Whether the broker at `address` is the remembered owner of any shard. */
  isLedBy(address: string): boolean {
    return this.shardsLedBy(address).length > 0;
  }

  /** The shards whose remembered owner is the broker at `address`. */
  shardsLedBy(address: string): number[] {
    return [...this.#owners].filter(([, owner]) => owner.address.text === address).map(([shard]) =>
      shard
    );
  }

  /** Caches a shard's owner; returns false if an owner of a newer generation is already known. */
  learn(shard: number, owner: KnownOwner): boolean {
    const known = this.#owners.get(shard);
    if (known !== undefined && known.generation > owner.generation) return false;
    this.#owners.set(shard, owner);
    return true;
  }

  /** Forgets a shard's owner. If `address` is given, does so only if the owner has that address. */
  forget(shard: number, address?: string): void {
    if (address !== undefined && this.#owners.get(shard)?.address.text !== address) return;
    this.#owners.delete(shard);
  }

  /**
   * Forces a new lookup of the shard leaders after a broker reported a shard as unavailable. The
   * cached leaders count as freshly reported, so that one whose connection was lost is tried again.
   */
  askAgain(): void {
    const reportedMs = monotonicMs();
    for (const [shard, owner] of this.#owners) this.#owners.set(shard, { ...owner, reportedMs });
    this.ownersLoaded = false;
    this.ownersAskedMs = -Infinity;
    if (this.shardCount === null) this.shardCountAskedMs = -Infinity;
  }

  /** Forgets everything: the stream or cache was recreated. */
  reset(): void {
    this.#owners.clear();
    this.forgetShardCount();
    this.askAgain();
  }

  /** Invalidates the cached shard count. */
  forgetShardCount(): void {
    this.shardCount = null;
    this.shardCountAskedMs = -Infinity;
  }
}

/** The step that creates a missing stream or cache; calls wait until it has succeeded. */
export type Creation = Pick<Route, "ensure" | "isEnsured">;
