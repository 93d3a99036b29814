// Copies shards into a backup folder (spec/backup.md §3). Rules: only records that the folder lacks
// are copied; a copy of a shard is a state that the shard had, either its snapshot or an earlier
// one; a checkpoint names only fsynced bytes.

import type { BackupLog, BackupOpenedMessage } from "@felix/wire";
import { FelixError, ProtocolError } from "@felix/client";
import type { BrokerClocks, Moment } from "./broker_clocks.ts";
import type { BackupFolder } from "./folder.ts";
import { resourcesOf, shardId } from "./manifest.ts";
import type { Piece, Resource, SavedLog } from "./manifest.ts";
import { PieceWriter } from "./piece_writer.ts";
import type { Progress } from "./progress.ts";
import { recordsUntil, runsBack } from "./record_headers.ts";
import { isTransient, shardOf, SHORT_TIMEOUT_MS } from "./site.ts";
import type { Site } from "./site.ts";
import type { TransferStream } from "./transfer_stream.ts";
import type { Clock } from "./world.ts";

/** Number of page requests that are pipelined ahead of the responses. */
const PAGES_IN_FLIGHT = 4;
/** Interval between checkpoints, from which an interrupted backup continues. */
const CHECKPOINT_MS = 10_000;

export type Shards = Record<string, readonly SavedLog[]>;

/** A finished copy of a shard. */
export interface Copy {
  readonly logs: readonly SavedLog[];
  /** Whether it has records that the shard's last copy lacked. */
  readonly hasAdded: boolean;
  /** Whether it ends at the moment, rather than with its snapshot. */
  readonly isCut: boolean;
  /** Whether the shard had records that its last copy lacked, before or after the moment. */
  readonly hasChanged: boolean;
}

/** One call of `Copier.copy`, which may take several transfers. */
interface Task {
  readonly id: string;
  readonly writer: PieceWriter;
  readonly clocks: BrokerClocks;
  readonly moment: Moment | null;
  readonly lastMicros: Map<string, number>;
  /** When its latest transfer asked for a snapshot, on the monotonic clock. */
  askedMs: number;
  /** Whether it has cut logs in which the times run back. */
  hasStep: boolean;
  /** What its latest transfer found. */
  broker: string;
  isCut: boolean;
  hasChanged: boolean;
}

type GrowingLog = Omit<SavedLog, "next" | "pieces"> & { next: number; pieces: Piece[] };

/** Copies shards, any number at once. */
export class Copier {
  readonly #site: Site;
  readonly #folder: BackupFolder;
  readonly #progress: Progress;
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** By shard, when its last snapshot was asked for. */
  readonly #askedMs = new Map<string, number>();
  readonly #writers: PieceWriter[] = [];
  readonly #idleWriters: PieceWriter[] = [];
  /**
   * The logs already backed up, by shard. One shard's logs may have been copied at different times.
   */
  readonly #held: Shards;
  /** Whether it is this backup's turn for the data file or shard with this name. */
  readonly #isDue: (name: string) => boolean;
  /** The shards whose data files have been checked. */
  readonly #checked = new Set<string>();
  /** The shards that have a snapshot's base, but not yet all of its records. */
  readonly #unfinished = new Set<string>();
  /** By shard and log, the time of the last record that was added since the shard's last copy. */
  readonly #added = new Map<string, Map<string, number>>();
  /** By shard and log, the time of the last record that this backup has added. */
  readonly #endMicros = new Map<string, number>();
  /** Whether a shard has timed out. */
  #isHurried = false;
  #checkpointMs = performance.now();

  constructor(
    site: Site,
    folder: BackupFolder,
    progress: Progress,
    clock: Clock,
    held: Shards,
    isDue: (name: string) => boolean,
  ) {
    this.#site = site;
    this.#folder = folder;
    this.#progress = progress;
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
    this.#held = held;
    this.#isDue = isDue;
  }

  /**
   * Copies a shard as it was at `moment`, or as it is if that is no longer possible, and tells
   * `clocks` the times that it meets. Returns the copy, or why the broker could not serve it.
   */
  async copy(
    resource: Resource,
    shard: number,
    clocks: BrokerClocks,
    moment: Moment | null,
  ): Promise<Copy | "deleted" | FelixError> {
    const id = shardId(resource, shard);
    if (!this.#checked.has(id)) await this.#check(id);
    const heldNow = () =>
      this.#held[id]!.flatMap(({ log, pieces }) =>
        pieces.slice(-1).map(({ next, fingerprint }) => ({ log, next: BigInt(next), fingerprint }))
      );
    const lastMicros = this.#added.get(id) ?? new Map<string, number>();
    this.#added.set(id, lastMicros);
    const writer = this.#takeWriter();
    const task: Task = {
      id,
      writer,
      clocks,
      moment,
      lastMicros,
      askedMs: 0,
      hasStep: false,
      broker: "",
      isCut: false,
      hasChanged: false,
    };
    const clock = this.#clock;
    let isDeleted = false;
    try {
      await this.#site.transfer({
        get request() {
          task.askedMs = clock.monotonicMs();
          return {
            type: "deno.backup_open",
            shard: shardOf(resource, shard),
            held: heldNow(),
          } as const;
        },
        opened: "deno.backup_opened",
        timeoutMs: this.#isHurried ? SHORT_TIMEOUT_MS : undefined,
        isWorthRetrying: async ({ code }) =>
          !(isDeleted = code === "not_found" && !await this.#exists(resource)),
        run: (stream, opened, progressed) => this.#download(task, stream, opened, progressed),
      });
    } catch (error) {
      if (isDeleted) return "deleted";
      if (isTransient(error) || (error instanceof FelixError && error.brokerCode === "storage")) {
        this.#isHurried = true;
        return error;
      }
      throw error;
    } finally {
      this.#idleWriters.push(writer);
    }
    // After a clock has stepped back, one time is not the same moment in each of a shard's logs.
    if (task.hasStep) return await this.copy(resource, shard, clocks, null);
    this.#added.delete(id);
    for (const micros of lastMicros.values()) clocks.copied(task.broker, micros);
    const hasAdded = lastMicros.size > 0;
    const hasChanged = hasAdded || task.hasChanged;
    return { logs: this.#held[id]!, hasAdded, isCut: task.isCut, hasChanged };
  }

  /**
   * If it is the shard's turn, replaces each log's first piece that has records below the base, so
   * that they age out. Reads the piece into memory, so call it for one shard at a time.
   */
  async withoutRemoved(id: string, logs: readonly SavedLog[]): Promise<readonly SavedLog[]> {
    if (!this.#isDue(id)) return logs;
    const writer = this.#takeWriter();
    const shortened: SavedLog[] = [];
    for (const log of logs) {
      const [first, ...rest] = log.pieces.filter(({ next }) => next > log.base);
      const head = first && log.base > 0 ? await writer.from(first, log.base) : first;
      shortened.push({ ...log, pieces: head ? [head, ...rest] : [] });
    }
    this.#idleWriters.push(writer);
    this.#held[id] = shortened;
    return shortened;
  }

  /** Fsyncs and closes everything that has been copied so far. */
  async flush(): Promise<void> {
    const ended = await Promise.allSettled(this.#writers.map((writer) => writer.flush()));
    for (const each of ended) if (each.status === "rejected") throw each.reason;
  }

  /** Fsyncs the copied data and records the progress. */
  async checkpoint(): Promise<void> {
    this.#checkpointMs = Infinity;
    // Other shards are copied meanwhile, and the flush covers only what they have now.
    const held = structuredClone(this.#held);
    await this.flush();
    await this.#folder.savePartial(held);
    this.#checkpointMs = performance.now();
  }

  #takeWriter(): PieceWriter {
    const idle = this.#idleWriters.pop();
    if (idle !== undefined) return idle;
    const writer = new PieceWriter(this.#folder);
    this.#writers.push(writer);
    return writer;
  }

  async #check(id: string): Promise<void> {
    const logs: SavedLog[] = [];
    for (const log of this.#held[id] ?? []) logs.push(await this.#intactPart(id, log));
    this.#held[id] = logs;
    this.#checked.add(id);
  }

  /** Returns `log` truncated before its first data file that is known or found to be damaged. */
  async #intactPart(id: string, log: SavedLog): Promise<SavedLog> {
    const pieces: Piece[] = [];
    for (const piece of log.pieces) {
      if (await this.#folder.sizeOf(piece) < piece.bytes) break;
      // `withoutRemoved` needs an intact first piece.
      const isDue = this.#isDue(piece.file) || (pieces.length === 0 && this.#isDue(id));
      const damage = isDue ? await this.#folder.damageOf([piece]) : null;
      if (damage !== null) {
        this.#progress.note(`${damage.message}: copying its records again`);
        break;
      }
      pieces.push(piece);
    }
    return { ...log, pieces };
  }

  async #exists(resource: Resource): Promise<boolean> {
    const resources = resourcesOf(await this.#site.metadata());
    return resources.some((each) => shardId(each, 0) === shardId(resource, 0));
  }

  async #download(
    task: Task,
    stream: TransferStream,
    { logs: opened, now_micros, steady_ms }: BackupOpenedMessage,
    progressed: () => void,
  ): Promise<void> {
    const { id, writer, lastMicros, askedMs } = task;
    const { broker } = stream;
    const answeredMs = this.#clock.monotonicMs();
    const reading = { nowMicros: Number(now_micros), askedMs, answeredMs };
    task.clocks.read(broker, reading);
    const untilMicros = task.moment?.microsOn(broker, reading) ?? Infinity;
    const heldOf = ({ log }: BackupLog) => this.#held[id]!.find((each) => each.log === log);
    const elapsedMs = answeredMs - (this.#askedMs.get(id) ?? this.#startedMs);
    this.#askedMs.set(id, askedMs);
    const isSteady = Number(steady_ms) > elapsedMs;
    const isCut = untilMicros < Infinity && isSteady && !this.#unfinished.has(id) &&
      opened.every((log) => continues(log, heldOf(log)) && hasSameLeader(log, heldOf(log)));
    if (!isCut) this.#unfinished.add(id);
    const logs = opened.map((log) => logToFill(log, heldOf(log), isCut));
    this.#held[id] = logs;
    const lacking = logs.filter((log) => endOfPieces(log) < log.next);
    task.broker = broker;
    task.isCut = isCut;
    task.hasChanged = lacking.length > 0;
    for (let page = 0; page < PAGES_IN_FLIGHT && lacking.length > 0; page++) {
      stream.send({ type: "deno.backup_read" });
    }
    for (const log of lacking) {
      const end = log.next;
      const key = `${id} ${log.log}`;
      // Pages come in order, so the rest of a log that is cut has to be read, except in the last.
      const isLast = log === lacking.at(-1);
      for (let position = endOfPieces(log); position < (isLast ? log.next : end);) {
        const { records, next } = await stream.page();
        if (next <= position || next > end) {
          throw new ProtocolError({ message: "a page is out of sequence", operation: "backup" });
        }
        stream.send({ type: "deno.backup_read" });
        if (position < log.next) {
          task.hasStep ||= isCut && runsBack(records, this.#endMicros.get(key) ?? 0);
          const kept = recordsUntil(records, isCut ? untilMicros : Infinity);
          if (kept !== null) {
            await writer.append(log.pieces, kept.bytes, kept.next, kept.fingerprint);
            lastMicros.set(log.log, kept.lastMicros);
            this.#endMicros.set(key, kept.lastMicros);
          }
          if (kept?.next !== next) log.next = endOfPieces(log);
        }
        position = next;
        progressed();
        await this.#progress.add(records.length);
        if (performance.now() - this.#checkpointMs > CHECKPOINT_MS) await this.checkpoint();
      }
    }
    this.#held[id] = logs.filter(({ next }) => next > 0).map((log) => {
      return { ...log, epochs: log.epochs.filter(({ start }) => start <= log.next) };
    });
    this.#unfinished.delete(id);
  }
}

function endOfPieces({ base, pieces }: SavedLog): number {
  return pieces.at(-1)?.next ?? base;
}

/** Whether the broker still has every record after those that are held. */
function continues({ base, first }: BackupLog, held: SavedLog | undefined): boolean {
  if (first !== undefined) return true;
  return (held?.pieces.length ?? 0) === 0 && Number(base) === (held?.base ?? 0);
}

/** Whether one clock has stamped the records after those that are held. */
function hasSameLeader({ epochs }: BackupLog, held: SavedLog | undefined): boolean {
  if (held === undefined) return epochs.length <= 1;
  return Number(epochs.at(-1)?.generation ?? 0) === (held.epochs.at(-1)?.generation ?? 0);
}

/** The log that a transfer completes, with the pieces that it builds on. */
function logToFill(opened: BackupLog, held: SavedLog | undefined, isCut: boolean): GrowingLog {
  const continued = opened.first === undefined ? undefined : held;
  // Compaction may have moved entries beyond the cut, so a cut log keeps its base. Otherwise use
  // the higher one, since replicas remove old records at different times.
  const base = isCut ? held?.base ?? 0 : Math.max(Number(opened.base), continued?.base ?? 0);
  return {
    log: opened.log,
    base,
    next: Number(opened.next),
    epochs: opened.epochs.map(({ generation, start }) => {
      return { generation: Number(generation), start: Number(start) };
    }),
    pieces: continued?.pieces.filter((piece) => isCut || piece.next > opened.base) ?? [],
  };
}
