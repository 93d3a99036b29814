// Sends the snapshot of one shard, a page for each request (spec/backup.md §3).

import type { LogKind, LogSnapshot } from "@felix/storage";
import { FLAG_LOG_BYTES, writeFrameHeader } from "@felix/wire";
import type { ByteWriter, HeldLog, Message } from "@felix/wire";
import type { CatalogShard } from "../../catalog/catalog.ts";
import type { ShardBackups } from "../../catalog/shard_backups.ts";
import type { BrokerContext } from "../context.ts";
import { notServed } from "../redirect.ts";
import type { Refusal } from "../refusal.ts";
import { unlisted } from "./catalog_document.ts";

export const PAGE_BYTES = 1024 * 1024;
/** Size of a page's header: the offset after its records, and the last record's fingerprint. */
const PAGE_HEADER_BYTES = 12;

/** The backup of one shard. Every method may throw `StorageError`. */
export class Download {
  readonly #context: BrokerContext;
  readonly #backups: ShardBackups;
  readonly #shard: CatalogShard;
  #snapshots: ReadonlyMap<LogKind, LogSnapshot> = new Map();

  constructor(context: BrokerContext, backups: ShardBackups, shard: CatalogShard) {
    this.#context = context;
    this.#backups = backups;
    this.#shard = shard;
  }

  /** Takes the snapshot, skipping the records that the client's backup already holds (`held`). */
  async open(held: readonly HeldLog[]): Promise<Message | Refusal> {
    const refusal = unlisted(this.#context, this.#shard);
    if (refusal !== null) return refusal;
    const snapshots = await this.#backups.snapshot(this.#shard);
    if (snapshots === null) return notServed(this.#context, this.#shard);
    this.#snapshots = snapshots;
    for (const [kind, snapshot] of snapshots) {
      const known = held.find(({ log }) => log === kind);
      if (known !== undefined) await snapshot.skipKnown(Number(known.next), known.fingerprint);
    }
    const logs = Array.from(snapshots, ([log, { base, position, next, epochs }]) => ({
      log,
      base: BigInt(base),
      next: BigInt(next),
      epochs: epochs.map(({ generation, start }) => {
        return { generation: BigInt(generation), start: BigInt(start) };
      }),
      ...position > base && { first: BigInt(position) },
    }));
    const now_micros = BigInt(Math.floor(this.#backups.nowMicros()));
    const steady_ms = BigInt(Math.floor(this.#backups.steadyMs()));
    return { type: "deno.backup_opened", logs, now_micros, steady_ms };
  }

  /**
   * Returns a function that writes the next page's frame, or an `ok` message after the last page.
   */
  async read(pageBytes: number): Promise<Message | ((out: ByteWriter) => void)> {
    const snapshot = this.#snapshots.values().find(({ position, next }) => position < next);
    if (snapshot === undefined) return { type: "ok" };
    const { bytes, next, fingerprint } = await snapshot.read(pageBytes);
    return (out) => {
      writeFrameHeader(out, FLAG_LOG_BYTES, PAGE_HEADER_BYTES + bytes.length);
      out.u64n(next);
      out.u32(fingerprint);
      out.bytes(bytes);
    };
  }

  close(): void {
    for (const snapshot of this.#snapshots.values()) snapshot.release();
  }
}
