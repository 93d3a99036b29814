// The follower's side of one log (spec/replication.md §6, §7). It follows its leader's requests
// unless they would remove committed records. Rules: a vote for a leader (ballot) is fsynced before
// the response that grants it; records are confirmed only after they were compared or written; one
// request changes the log at a time.

import { RecordKind, StorageError } from "@felix/storage";
import type { Epoch, LogRecord, NewRecord, RecordRun, SegmentLog } from "@felix/storage";
import { FULL_DETAIL, refusal } from "./messages.ts";
import type {
  Leadership,
  LogAnswer,
  LogRequest,
  ReplicationBatch,
  ReplicationRefusal,
} from "./messages.ts";
import type { LogEnd } from "./rules/best_log.ts";
import { checkBatch, checkDifference, checkRebuild } from "./rules/check_batch.ts";
import type { HeldLog } from "./rules/check_batch.ts";
import { sameUntil } from "./rules/same_until.ts";
import { readWholeBatches } from "./whole_batches.ts";

/** Maximum payload bytes in the response to a fetch, unless one record is larger. */
const FETCH_BYTES = 4 * 1024 * 1024;

/** The local log is known to match that of the leader of `generation` below offset `end`. */
interface Compared {
  readonly generation: number;
  readonly end: number;
}

/** A log that follows its shard's leader. */
export class ReplicaLog {
  readonly log: SegmentLog;
  #compared: Compared | null = null;
  /** The generation of the last leader that contradicted a committed record, and the offset. */
  #contradicted: { readonly generation: number; readonly offset: number } | null = null;
  #working: Promise<unknown> = Promise.resolve();
  readonly #isCompacted: boolean;

  /** `isCompacted`: whether records below the leader's base have been rewritten above it. */
  constructor(log: SegmentLog, isCompacted = false) {
    this.log = log;
    this.#isCompacted = isCompacted;
  }

  /** What an election compares logs by: last record's generation, end offset, commit offset. */
  get end(): LogEnd {
    const { generations: { history, isLost, commit, floor }, base, tail } = this.log;
    const lastGeneration = isLost ? null : history.at(-1)?.generation ?? 0;
    // If retention may delete only committed records on this shard (`floor` is finite), the commit
    // offset is at least the log's start offset.
    const known = floor === Infinity ? commit : Math.max(commit, base);
    return { lastGeneration, end: tail, commit: known };
  }

  /** The corruption error if a leader has contradicted a committed record; otherwise `null`. */
  get divergence(): StorageError | null {
    if (this.#contradicted === null) return null;
    const { generation, offset } = this.#contradicted;
    const what = `the leader of generation ${generation} contradicts committed offset ${offset}`;
    return new StorageError("corruption", `${this.log.label}: ${what}`);
  }

  /** Resolves when all earlier requests and writes have finished. */
  settled(): Promise<void> {
    return this.#serially(() => Promise.resolve());
  }

  /** Executes a leader's request, or refuses it. */
  async answer(from: Leadership, request: LogRequest): Promise<LogAnswer> {
    const { generations } = this.log;
    try {
      if (request.kind === "fetch") return await this.#send(from, request.from, request.maxBytes);
      // Stop this broker's own appends first, or they would count as records of the new generation.
      if (this.#accepts(from)) this.log.isFollowing = true;
      await generations.accept(from.generation, from.node);
      return await this.#serially(async () => {
        if (!this.#accepts(from)) return this.#fenced();
        switch (request.kind) {
          case "records":
            return await this.#store(from, request.batch);
          case "bootstrap":
            return await this.#bootstrap(from, request.base);
          case "rebuild":
            return await this.#rebuild(from, request.base);
          case "in_sync":
            return { kind: "stored", durable: this.log.tail };
          case "fence":
            return { kind: "fenced", ...this.end };
        }
      });
    } catch (error) {
      if (error instanceof StorageError) return refusalOf(error);
      throw error;
    }
  }

  /**
   * Reads about `maxBytes` of the records in [from, until), with the generations that wrote them.
   * `isWhole` lists all of the log's generations, for a follower that has yet to compare its log
   * with this one.
   */
  async read(
    from: number,
    maxBytes: number,
    { until = Infinity, isWhole = false } = {},
  ): Promise<ReplicationBatch> {
    const { records } = await readWholeBatches(this.log, from, maxBytes, until);
    return this.batchOf(from, records, isWhole);
  }

  /** Builds a replication batch like `read`, from records of this log that are in memory. */
  batchOf(from: number, records: RecordRun, isWhole: boolean): ReplicationBatch {
    const { history, commit } = this.log.generations;
    const next = from + records.length;
    const covering = history.findLastIndex(({ start }) => start <= from);
    const epochs = isWhole
      ? history
      : history.slice(Math.max(0, covering)).filter(({ start }) => start < next);
    return { first: from, records, commit, epochs };
  }

  #accepts({ node, generation }: Leadership): boolean {
    return this.log.generations.accepts(generation, node);
  }

  #fenced(): ReplicationRefusal {
    const { accepted, leader } = this.log.generations;
    return refusal("fenced_epoch", `fenced by generation ${accepted}, leader ${leader ?? "none"}`);
  }

  #held(generation: number, epochs: readonly Epoch[]): HeldLog {
    const { base, tail, generations: { commit, history } } = this.log;
    const compared = this.#compared?.generation === generation ? this.#compared.end : 0;
    const verified = Math.max(compared, sameUntil(history, epochs, [tail, Infinity]));
    return { base, tail, commit, newest: history.at(-1)?.generation ?? 0, verified };
  }

  async #store(from: Leadership, batch: ReplicationBatch): Promise<LogAnswer> {
    const { log } = this;
    const { first, records } = batch;
    const end = first + records.length;
    if (records.length === 0) return refusal("malformed", "the batch is empty");
    const held = this.#held(from.generation, batch.epochs);
    const verdict = checkBatch(held, from.generation, first, end);
    if (verdict.kind === "gap") {
      return refusal("log_gap", `resend from offset ${verdict.expected}`, verdict.expected);
    }
    // Treat the whole local log as different if a newer generation wrote the leader's log from
    // offset 0. Only the batch's list of generations shows this, because a generation that begins
    // on an empty log writes no generation-start record.
    const [oldest] = batch.epochs;
    const isReplaced = first === 0 && held.base === 0 && held.newest > 0 && oldest?.start === 0 &&
      oldest.generation > held.newest && held.verified === 0 && held.commit === 0;
    const differs = isReplaced ? 0 : await this.#firstDifference(batch, verdict.from, verdict.to);
    if (!this.#accepts(from)) return this.#fenced();
    if (differs !== null) {
      const difference = checkDifference(held, from.generation, differs);
      if (difference === "below_commit") {
        this.#contradicted = { generation: from.generation, offset: differs };
      }
      if (difference !== "cut") return refusal("log_conflict", `offset ${differs} differs`);
      await log.truncate(differs);
    }
    if (end > log.tail) await this.#append(batch);
    // Fsync even if nothing is new: records that this replica wrote as leader may be unsynced.
    else await log.commit({ next: end });
    if (!this.#accepts(from)) return this.#fenced();
    const compared = Math.max(end, held.verified);
    this.#compared = { generation: from.generation, end: compared };
    // Do not wait for the commit offset to be persisted.
    log.generations.advance(Math.min(batch.commit, end)).catch(() => undefined);
    return { kind: "stored", durable: end };
  }

  /** Appends the records that are new here. Their generations are recorded first. */
  async #append({ first, records, epochs }: ReplicationBatch): Promise<void> {
    const { log } = this;
    const at = log.tail;
    const end = first + records.length;
    // Skip the free-space check for generation-start and trim records, because elections and trims
    // must succeed on a full disk.
    const isControl = records.kinds?.slice(at - first).every((kind) =>
      kind === RecordKind.generationStart || kind === RecordKind.trim
    );
    if (!isControl) log.checkSpace(records.bodyBytes, true);
    await log.generations.label(at, epochs.filter(({ start }) => start < end));
    try {
      await log.append(records.without(at - first), at);
    } catch (error) {
      log.generations.forget();
      throw error;
    }
  }

  async #firstDifference(
    { first, records }: ReplicationBatch,
    from: number,
    to: number,
  ): Promise<number | null> {
    const theirs = from < to ? [...records] : [];
    for (let at = from; at < to;) {
      const page = await this.log.readSome(at, { until: to });
      const held = page.records.find((record) => !isSame(record, theirs[record.offset - first]!));
      if (held !== undefined) return held.offset;
      at = page.next;
    }
    return null;
  }

  async #bootstrap({ generation }: Leadership, base: number): Promise<LogAnswer> {
    const { log } = this;
    if (log.tail === log.base && log.tail < base) {
      this.#compared = null;
      await log.reset(base);
    }
    const { commit, verified, newest } = this.#held(generation, []);
    // Accept the leader's start offset only if this replica's records below it are already known to
    // match the leader's. The leader has deleted those records, so they cannot be compared any
    // more.
    const isKnown = newest === generation || Math.max(commit, verified, log.base) >= base;
    // Accept a leader's start offset below this log's own if compaction removed the records in
    // between and they were committed.
    if (this.#isCompacted && base < log.base && log.base <= Math.max(commit, verified)) {
      return { kind: "stored", durable: log.tail };
    }
    if (log.base <= base && base <= log.tail && isKnown) {
      if (this.#isCompacted) await this.#trim(base);
      return { kind: "stored", durable: log.tail };
    }
    return refusal("log_conflict", `the log holds ${log.base} to ${log.tail}`);
  }

  /** Deletes the segments wholly below `base`, and rolls the log so a later call deletes more. */
  async #trim(base: number): Promise<void> {
    const { log } = this;
    await log.trimBefore(base);
    if (log.base < base) await log.roll();
  }

  async #rebuild({ generation }: Leadership, base: number): Promise<LogAnswer> {
    const { log } = this;
    const verdict = checkRebuild(this.#held(generation, []), base);
    if (verdict.kind === "keep" && this.#contradicted?.generation === generation) {
      return refusal("log_conflict", "the leader's log conflicts with committed records");
    }
    this.#compared = null;
    if (verdict.kind === "reset") {
      await log.reset(verdict.base);
      return { kind: "stored", durable: verdict.base };
    }
    await log.truncate(verdict.cut);
    return { kind: "stored", durable: verdict.next };
  }

  async #send(from: Leadership, start: number, maxBytes: number): Promise<LogAnswer> {
    const { accepted } = this.log.generations;
    if (!this.#accepts(from)) return this.#fenced();
    if (from.generation > accepted) {
      return refusal("stale_route", "this replica has not accepted that generation");
    }
    const { base } = this.log;
    if (start < base) return refusal("log_gap", `the log begins at ${base}`, base);
    return {
      kind: "fetched",
      batch: await this.read(start, Math.min(maxBytes, FETCH_BYTES), { isWhole: true }),
    };
  }

  #serially<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#working.then(() => this.log.settled()).then(work);
    this.#working = result.catch(() => undefined);
    return result;
  }
}

/** Whether a local record equals the leader's, ignoring timestamps. */
function isSame(held: LogRecord, { payload, kind, tag, extension }: NewRecord): boolean {
  const { tag: own } = held;
  if (own === null ? tag !== undefined || held.kind !== (kind ?? 0) : tag === undefined) {
    return false;
  }
  if (
    own !== null && tag !== undefined &&
    (own.producerId !== tag.producerId || own.sequence !== tag.sequence ||
      own.length !== tag.length)
  ) return false;
  return isEqual(held.payload, payload) && isEqual(held.extension, extension);
}

function isEqual(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}

function refusalOf({ code, message }: StorageError): ReplicationRefusal {
  switch (code) {
    case "stale_generation":
      return refusal("fenced_epoch", message);
    case "below_commit":
      return refusal("log_conflict", message);
    case "closed":
    case "offset_mismatch":
    case "trimmed":
      return refusal("unavailable", message);
    case "full":
      return refusal("storage_failed", FULL_DETAIL + message);
    default:
      return refusal("storage_failed", message);
  }
}
