// Receives the logs of one shard from a backup (spec/backup.md §4). Rule: in a cluster only a shard
// without an assignment is restored, and on a standalone broker only an empty one.

import { StorageError } from "@felix/storage";
import type { IncomingLog, LogKind } from "@felix/storage";
import { isUnreadable } from "@felix/storage/internal";
import type { BackupLog, Message } from "@felix/wire";
import type { CatalogShard } from "../../catalog/catalog.ts";
import type { ShardBackups } from "../../catalog/shard_backups.ts";
import { LOGS_ON_DISK } from "../../catalog/shard_keys.ts";
import type { BrokerContext } from "../context.ts";
import { notServed } from "../redirect.ts";
import { REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { unlisted } from "./catalog_document.ts";

/** The restore of one shard on this broker. Every method may throw `StorageError`. */
export class Upload {
  readonly #context: BrokerContext;
  readonly #backups: ShardBackups;
  readonly #shard: CatalogShard;
  readonly #logs = new Map<LogKind, IncomingLog>();
  /** The log whose records are arriving. */
  #current: BackupLog | null = null;

  constructor(context: BrokerContext, backups: ShardBackups, shard: CatalogShard) {
    this.#context = context;
    this.#backups = backups;
    this.#shard = shard;
  }

  get #isStandalone(): boolean {
    return this.#context.settings.nodeId === null;
  }

  get #inUse(): Refusal {
    const { tenant, namespace, name, shard } = this.#shard;
    const message = `shard ${shard} of ${tenant}/${namespace}/${name} is in use: ` +
      "restore it under another name, or into an empty data directory";
    return { code: "invalid_request", message };
  }

  /** Checks that the shard may be restored here, and that `bytes` more fit on the disk. */
  async open(bytes = 0): Promise<Message | Refusal> {
    const context = this.#context;
    const shard = this.#shard;
    const refusal = unlisted(context, shard);
    if (refusal !== null) return refusal;
    if (this.#isStandalone && !this.#backups.isServed(shard)) return notServed(context, shard);
    const isFree = this.#isStandalone
      ? await this.#backups.isEmpty(shard)
      : context.cluster?.ownerOf(shard).unavailable === "not_assigned";
    if (!isFree) return this.#inUse;
    const spare = Math.floor(this.#backups.spareBytes());
    if (bytes <= spare) return { type: "ok" };
    const broker = context.settings.nodeId ?? "the broker";
    const message = `shard ${shard.shard} of ${shard.name} needs ${bytes} bytes, and ${broker} ` +
      `has ${spare} to spare: free some space, and run the restore again`;
    return { code: "storage", message, retry: "retry", reason: "disk_full" };
  }

  /** Completes the previous log and starts the next. */
  async begin(announced: BackupLog): Promise<Refusal | null> {
    const { log, base, next, epochs } = announced;
    const numbers = [base, next, ...epochs.flatMap(({ generation, start }) => [generation, start])];
    const isValid = LOGS_ON_DISK[this.#shard.kind].includes(log) && !this.#logs.has(log) &&
      numbers.every((number) => number < 2 ** 52);
    if (!isValid) return { code: "invalid_request", message: `the log ${log} is not valid here` };
    const refusal = await this.#complete();
    if (refusal !== null) return refusal;
    this.#logs.set(log, await this.#backups.receive(this.#shard, log, Number(base)));
    this.#current = announced;
    return null;
  }

  /** Appends to the current log. */
  write(bytes: Uint8Array): Promise<Refusal | null> {
    if (this.#current === null) return Promise.resolve(REFUSAL.unknownFlags);
    return refusalOf(this.#logs.get(this.#current.log)!.write(bytes));
  }

  /** Installs the logs, if the shard may still be restored. */
  async commit(): Promise<Message | Refusal> {
    const answer = await this.#complete() ?? await this.open();
    if (!("type" in answer)) return answer;
    if (!await this.#backups.install(this.#shard, this.#logs)) return this.#inUse;
    this.#logs.clear();
    return answer;
  }

  /** Removes the logs that were not installed. */
  async close(): Promise<void> {
    for (const log of this.#logs.values()) await log.discard();
  }

  #complete(): Promise<Refusal | null> {
    if (this.#current === null) return Promise.resolve(null);
    const { log, next, epochs: given } = this.#current;
    this.#current = null;
    const epochs = given.map(({ generation, start }) => {
      return { generation: Number(generation), start: Number(start) };
    });
    // Start a new generation in a standalone broker's restored log, which tells readers that it was
    // rewound (a cluster uses a new incarnation for that). Deriving the generation from the time
    // makes it differ from those of earlier restores.
    const generation = this.#isStandalone && log === `${this.#shard.kind}s`
      ? Math.max(Math.floor(this.#context.wallMs() / 1000), (epochs.at(-1)?.generation ?? 0) + 1)
      : undefined;
    return refusalOf(this.#logs.get(log)!.complete(Number(next), epochs, generation));
  }
}

/** Converts a corruption error into a non-retryable refusal: the backup itself is damaged. */
async function refusalOf(writing: Promise<void>): Promise<Refusal | null> {
  try {
    await writing;
    return null;
  } catch (error) {
    if (!(error instanceof StorageError) || !isUnreadable(error)) throw error;
    return { code: "invalid_request", message: `the backup is damaged: ${error.message}` };
  }
}
