// A stream that carries a backup or a restore (spec/backup.md §3, §4). Only a cluster administrator
// may open one, and any refusal ends it. Its snapshots and partial logs are released when it ends
// or times out.

import { encodeMessage, FLAG_LOG_BYTES, WireError } from "@felix/wire";
import { decodeRequest } from "@felix/wire/internal";
import type { BackupShard, ByteWriter, Frame, Message } from "@felix/wire";
import type { CatalogShard } from "../../catalog/catalog.ts";
import type { BrokerContext } from "../context.ts";
import { encodeRedirect } from "../redirect.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { Outbox } from "../output/outbox.ts";
import { excessRefusal, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { repeatableRefusal } from "../storage_refusal.ts";
import { catalogDocument } from "./catalog_document.ts";
import { Download, PAGE_BYTES } from "./download.ts";
import { Upload } from "./upload.ts";

/**
 * Idle timeout of a transfer. It is needed because a snapshot stops retention from freeing space.
 */
const IDLE_MS = 60_000;

const FORBIDDEN: Refusal = {
  code: "forbidden",
  message: "forbidden: backup and restore need the permission rbac.policy.manage:cluster:*",
};
const NO_STORAGE: Refusal = {
  code: "invalid_request",
  message: "this broker stores nothing: it has no FELIX_DURABLE_STORAGE_DIR",
};
const IDLE: Refusal = { code: "limit_exceeded", message: "the transfer was idle for too long" };

/** The backup or restore on one client stream. */
export class Transfer {
  readonly #context: BrokerContext;
  readonly #client: ClientInfo;
  readonly #outbox: Outbox;
  readonly #movedMs: () => number;
  readonly #onIdle: (refusal: Refusal) => void;
  #shard: Download | Upload | null = null;
  #idleTimer: ReturnType<typeof setTimeout> | undefined;
  #working: Promise<boolean> = Promise.resolve(true);
  #isClosed = false;

  /**
   * `movedMs` returns when bytes last crossed the stream. `onIdle` is called on the idle timeout
   * and must end the stream.
   */
  constructor(
    context: BrokerContext,
    client: ClientInfo,
    outbox: Outbox,
    movedMs: () => number,
    onIdle: (refusal: Refusal) => void,
  ) {
    this.#context = context;
    this.#client = client;
    this.#outbox = outbox;
    this.#movedMs = movedMs;
    this.#onIdle = onIdle;
  }

  /** Whether an authorized request has opened a shard for backup or restore. */
  get hasShard(): boolean {
    return this.#shard !== null;
  }

  /** About how large the next response is, if it must wait for memory; otherwise 0. */
  get expectedBytes(): number {
    return this.#shard instanceof Download ? PAGE_BYTES : 0;
  }

  /** Serves one frame; resolves to whether the stream continues. Never rejects. */
  serve(frame: Frame, pageBytes = PAGE_BYTES): Promise<boolean> {
    clearTimeout(this.#idleTimer);
    this.#working = this.#serve(frame, pageBytes)
      .catch((error) =>
        error instanceof WireError
          ? { code: "invalid_request", message: `malformed request: ${error.message}` } as const
          : repeatableRefusal(this.#context, "the transfer", error)
      ).then((refusal) => {
        if (refusal !== null) encodeRedirect(refusal, this.#client, this.#outbox.writer);
        else if (!this.#isClosed) this.#idleTimer = setTimeout(this.#endIfIdle, IDLE_MS);
        return refusal === null;
      });
    return this.#working;
  }

  /** Releases snapshots and removes logs that were not installed. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#idleTimer);
    await this.#working;
    try {
      await this.#shard?.close();
    } catch (error) {
      this.#context.onStorageFailure("an unfinished restore could not be removed", error);
    }
  }

  readonly #endIfIdle = (): void => {
    const leftMs = this.#movedMs() + IDLE_MS - this.#context.nowMs();
    if (leftMs > 0) this.#idleTimer = setTimeout(this.#endIfIdle, Math.ceil(leftMs));
    else this.#onIdle(IDLE);
  };

  async #serve({ flags, payload }: Frame, pageBytes: number): Promise<Refusal | null> {
    const context = this.#context;
    const shard = this.#shard;
    if (this.#client.grants.managesCluster !== true) return FORBIDDEN;
    const { backups } = context.catalog;
    if (!backups) return NO_STORAGE;
    if (flags !== 0) {
      const isExpected = flags === FLAG_LOG_BYTES && shard instanceof Upload;
      return isExpected ? await shard.write(payload) : REFUSAL.unknownFlags;
    }
    const request = decodeRequest(payload);
    const excess = excessRefusal(request);
    if (excess !== null) return excess;
    if (shard instanceof Download && request.type === "deno.backup_read") {
      return this.#respond(await shard.read(pageBytes));
    }
    if (shard instanceof Upload && request.type === "deno.restore_log") {
      return await shard.begin(request.log);
    }
    if (shard instanceof Upload && request.type === "deno.restore_commit") {
      return this.#respond(await shard.commit());
    }
    if (shard !== null) return REFUSAL.unexpectedType;
    switch (request.type) {
      case "deno.backup_list":
        return this.#respond(catalogDocument(context, backups));
      case "deno.backup_open": {
        const download = this.#shard = new Download(context, backups, shardOf(request.shard));
        return this.#respond(await download.open(request.held));
      }
      case "deno.restore_open": {
        const upload = this.#shard = new Upload(context, backups, shardOf(request.shard));
        return this.#respond(await upload.open(Number(request.bytes ?? 0)));
      }
      default:
        return REFUSAL.unexpectedType;
    }
  }

  #respond(response: Message | Refusal | ((out: ByteWriter) => void)): Refusal | null {
    if (typeof response === "function") response(this.#outbox.writer);
    else if ("type" in response) encodeMessage(response, this.#outbox.writer);
    else return response;
    return null;
  }
}

function shardOf(request: BackupShard): CatalogShard {
  const { kind, tenant_id: tenant, namespace, name, shard, incarnation } = request;
  const named = { kind, tenant, namespace, name, shard };
  return incarnation === undefined ? named : { ...named, incarnation: Number(incarnation) };
}
