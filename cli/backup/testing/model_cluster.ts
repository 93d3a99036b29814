// The cluster of the backup model: streams and their journals, behind the requests of
// spec/backup.md §1, §3 and §4. It remembers trimmed records, so that checks can compare with them.

import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import type { BackupLog, BackupShard, HeldLog, Message } from "@felix/wire";
import { FelixError } from "@felix/client";
import type { Metadata, Resource } from "../manifest.ts";
import type { Site, TransferPlan } from "../site.ts";
import type { Process } from "./process.ts";

/** Size of every record, with its header of 28 bytes. */
export const RECORD_BYTES = 200;
export const SCOPE = { tenant_id: "t1", namespace: "default" } as const;

export interface ModelLog {
  base: number;
  /** By offset. A restored log has none below its first base. */
  records: Buffer[];
  isDown?: boolean;
  /** The generations of the shard's leaders. */
  epochs?: BackupLog["epochs"];
  /** The shard's second log, which only backups read. */
  journal?: ModelLog;
  /** The broker to which a restore has sent the log. */
  holder?: string | undefined;
}

export interface ModelStream {
  resource: Resource;
  readonly logs: ModelLog[];
}

/** Numbers that are unique across the clusters of one sequence. */
export type Counter = () => number;

export class ModelCluster {
  readonly streams = new Map<string, ModelStream>();
  readonly entries = new Map<string, Metadata["entries"][number]>();
  /** The uploads that the first broker receives before it dies, and a spare one takes over. */
  uploadsUntilDeath = Infinity;
  /** Called before each request and each page, so that a test can change the cluster there. */
  onRequest = (): void => {};
  /** What a log's leader reports of its clock. */
  clockOf = (_: ModelLog) => ({ nowMs: this.nowMs(), steadyMs: Number.MAX_SAFE_INTEGER });
  /** The address of a log's leader. */
  leaderOf = (_: ModelLog): string => "first";
  /** Runs `answer`, which opens a backup's transfer. A test can let time pass before and after. */
  roundTrip = <Answer>(answer: () => Answer): Answer => answer();
  #broker = "first";
  readonly #unique: Counter;

  constructor(unique: Counter, readonly nowMs: () => number) {
    this.#unique = unique;
  }

  /** Creates a stream, in place of any other with its name. */
  create(settings: Resource): ModelStream {
    const resource = { ...settings, incarnation: this.#unique() };
    const logs = Array.from({ length: resource.shards }, () => ({ base: 0, records: [] }));
    this.streams.set(resource.stream!, { resource, logs });
    return this.streams.get(resource.stream!)!;
  }

  /** Appends a record, and returns it. By default the records' times ascend. */
  append({ records }: ModelLog, micros: number = this.#unique()): Buffer {
    const record = Buffer.alloc(RECORD_BYTES);
    record.writeUInt32BE(RECORD_BYTES - 28, 0);
    record.writeUInt32BE(records.length, 8);
    record.writeBigUInt64BE(BigInt(micros), 12);
    record.writeUInt32BE(this.#unique(), 28);
    record.writeUInt32BE(crc32(record.subarray(28)), 24);
    record.writeUInt32BE(crc32(record.subarray(0, -4)), RECORD_BYTES - 4);
    records.push(record);
    return record;
  }

  /** The cluster as `process` reaches it. */
  site(process: Process): Site {
    const step = async () => {
      await process.step();
      this.onRequest();
      if (process.isCutOff) throw failure("unauthenticated");
    };
    const metadata = async (): Promise<Metadata> => {
      await step();
      const streams = [...this.streams.values()].map(({ resource }) => resource);
      return { features: [], entries: [...this.entries.values()], streams, caches: [] };
    };
    return {
      client: { tenant: SCOPE.tenant_id, stream: () => SCOPE },
      controlPlane: { get: metadata },
      metadata,
      ask: async (_: string, path: string, body: never) => (await step(), this.#answer(path, body)),
      transfer: async (plan: TransferPlan<Message["type"], unknown>) => {
        for (let attempt = 1;; attempt++) {
          try {
            await step();
            return await this.#transfer(plan, step);
          } catch (error) {
            if (!(error instanceof FelixError) || !error.retryable) throw error;
            if (await plan.isWorthRetrying?.(error) === false || attempt === 2) throw error;
          }
        }
      },
      [Symbol.asyncDispose]: () => Promise.resolve(),
    } as unknown as Site;
  }

  #answer(
    path: string,
    body: Pick<Metadata, "entries"> & {
      backup: string;
      resource: Resource;
      key: Resource;
      incarnation: number;
      shards: { addr: string }[][];
    },
  ): unknown {
    if (path === "/v1/backup/complete") return null;
    const [route, query] = path.replace("/v1/restore/", "").split("?");
    if (route === "entries") {
      for (const entry of body.entries) this.entries.set(`${entry.type} ${entry.name}`, entry);
      return null;
    }
    const name = (body?.resource ?? body?.key)?.stream ?? new URLSearchParams(query).get("stream")!;
    const held = this.streams.get(name);
    if (route === "begin") {
      if (held !== undefined && !held.resource.restoring) throw failure("already_exists");
      return this.create({ ...body.resource, restored_from: body.backup, restoring: true })
        .resource;
    }
    if (route === "plan") {
      if (!held?.resource.restoring) throw failure("unknown_shard");
      return { shards: held.logs.map(() => [{ addr: this.#broker }]) };
    }
    if (held?.resource.incarnation !== body.incarnation) throw failure("conflict");
    for (const [shard, log] of held.logs.entries()) {
      const isServed = log.holder === this.#broker && log.holder === body.shards[shard]![0]!.addr;
      if (!isServed) log.records = [];
    }
    const { restoring: _, ...resource } = held.resource;
    return held.resource = resource;
  }

  #logOf({ name, shard, incarnation }: BackupShard): ModelLog {
    const stream = this.streams.get(name);
    if (stream?.resource.incarnation !== Number(incarnation)) throw failure("not_found", true);
    if (stream.logs[shard]!.isDown) throw failure("shard_unavailable", true);
    return stream.logs[shard]!;
  }

  #transfer(plan: TransferPlan<Message["type"], unknown>, step: () => Promise<void>) {
    const request = plan.request as Extract<Message, { type: `deno.${string}_open` }>;
    const run = (stream: object, opened: object) =>
      plan.run(stream as never, opened as never, () => {});
    const check = async () => void (await step(), this.#logOf(request.shard));
    if (request.type === "deno.restore_open") {
      const log = this.#logOf(request.shard);
      if (this.uploadsUntilDeath-- === 0) this.#broker = "spare";
      if (plan.address !== this.#broker) throw failure("connection", true);
      log.holder = plan.address;
      return run(upload(log, check), {});
    }
    const { broker, opened, pages } = this.roundTrip(() => this.#open(request.shard, request.held));
    const page = async () => {
      await check();
      return pages.shift();
    };
    return run({ broker, send() {}, page }, opened);
  }

  #open(shard: BackupShard, held: readonly HeldLog[]) {
    const log = this.#logOf(shard);
    const named = [["groups", log.journal], ["streams", log]] as const;
    const snapshots = named.flatMap(([name, each]) =>
      each?.records.length ? snapshotOf(name, each, log.epochs ?? [], held) : []
    );
    const pages = snapshots.flatMap(({ pages }) => pages);
    const logs = snapshots.map(({ opened }) => opened);
    const clock = this.clockOf(log);
    const times = {
      now_micros: BigInt(Math.round(clock.nowMs * 1000)),
      steady_ms: BigInt(clock.steadyMs),
    };
    return { broker: this.leaderOf(log), opened: { logs, ...times }, pages };
  }
}

/** What a broker announces of a log, and the pages that it then sends. */
function snapshotOf(
  log: BackupLog["log"],
  { base, records }: ModelLog,
  epochs: BackupLog["epochs"],
  allHeld: readonly HeldLog[],
) {
  const held = allHeld.find((each) => each.log === log);
  const known = Number(held?.next ?? 0);
  const last = known > base ? records[known - 1] : undefined;
  const continues = last !== undefined &&
    crc32(last.subarray(24, 28), crc32(last.subarray(0, 20))) === held?.fingerprint;
  const pages = [];
  for (let at = continues ? known : base; at < records.length; at += 3) {
    const next = Math.min(records.length, at + 3);
    pages.push({ records: Buffer.concat(records.slice(at, next)), next });
  }
  const first = continues ? BigInt(known) : undefined;
  return {
    opened: { log, base: BigInt(base), next: BigInt(records.length), epochs, first },
    pages,
  };
}

/** A transfer stream that verifies records, and installs them in `log` at the commit. */
function upload(log: ModelLog, check: () => Promise<void>): object {
  const chunks: Uint8Array[] = [];
  let announced: BackupLog;
  return {
    send: (message: Message) => message.type === "deno.restore_log" && (announced = message.log),
    sendRecords: (chunk: Uint8Array) => (chunks.push(chunk.slice()), check()),
    async message() {
      await check();
      const [bytes, base] = [Buffer.concat(chunks), Number(announced.base)];
      const records = new Array<Buffer>(base);
      for (let at = 0; at < bytes.length; at += RECORD_BYTES) {
        const record = bytes.subarray(at, at + RECORD_BYTES);
        const offset = record.readUInt32BE(8);
        if (offset < base && records.length === base) continue;
        const isIntact = crc32(record.subarray(0, -4)) === record.readUInt32BE(RECORD_BYTES - 4);
        if (!isIntact || offset !== records.length) throw failure("invalid_request");
        records.push(record);
      }
      if (records.length !== Number(announced.next)) throw failure("invalid_request");
      Object.assign(log, { base, records });
    },
  };
}

function failure(code: string, isTransient = false): FelixError {
  const retry = isTransient ? "retry" : "fatal";
  return new FelixError(code as never, { message: code, operation: "model", retry });
}
