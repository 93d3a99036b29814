// Checks whether a client's saved offset still refers to the log it was read from (spec/wire.md
// §4.5). A log id is `incarnation.generation.start`; clients treat it as opaque.

import type { Epoch } from "@felix/storage";
import type { Message } from "@felix/wire";
import type { CacheDefinition, StreamShard } from "../core/mod.ts";
import { errorMessage } from "./refusal.ts";
import type { Refusal } from "./refusal.ts";

interface Generations {
  readonly history: readonly Epoch[];
  readonly latest: Epoch | undefined;
}

export const RECREATED: Refusal = {
  code: "not_found",
  retry: "fatal",
  reason: "recreated",
  message: "the stream or cache was deleted and recreated, or restored from a backup: " +
    "read it again without an old offset or version",
};

/** The identity of a shard's log, as last sent to one client. */
export class LogIdentity {
  readonly #incarnation: number;
  #generations: Generations | undefined;
  #sent: Epoch | undefined;

  constructor(
    { incarnation, creation }: Pick<CacheDefinition, "incarnation" | "creation">,
    generations?: Generations,
  ) {
    this.#incarnation = incarnation ?? creation ?? 0;
    this.#generations = generations;
    this.#sent = generations?.latest;
  }

  static of({ stream, log }: StreamShard): LogIdentity {
    return new LogIdentity(stream.definition, log?.generations);
  }

  /** What the client sends back as `log_id`. */
  get id(): string {
    const sent = this.#sent;
    return `${this.#incarnation}${sent === undefined ? "" : `.${sent.generation}.${sent.start}`}`;
  }

  /** The `log_id` message to send before more events if a new generation has begun, or `null`. */
  update(): Message | null {
    const latest = this.#generations?.latest;
    if (latest?.generation === this.#sent?.generation) return null;
    this.#sent = latest;
    return { type: "extension", name: "log_id", body: this.id };
  }

  /**
   * Fixes the log id at the current generation, because this broker may start following another
   * leader while events are still queued.
   */
  freeze(): void {
    this.#generations &&= { history: [], latest: this.#generations.latest };
  }

  /** Whether this log and the log identified by `id` have the same record at `offset`. */
  shares(id: string, offset: bigint): boolean {
    return id === this.id || offset < (this.#commonEnd(id) ?? 0);
  }

  /** Why offset `next` of the log identified by `id` is no position in this log, or `null`. */
  doubtAbout(id: string, next: bigint): "recreated" | "diverged" | null {
    const end = this.#commonEnd(id);
    if (end === null) return "recreated";
    return next > end ? "diverged" : null;
  }

  /**
   * The error for a reader whose saved position, offset `next` of the log identified by `id`, is
   * not valid in this log; `null` if it is valid.
   */
  refusal(id: string, next: bigint | undefined, readsCodes: boolean): Message | null {
    const end = this.#commonEnd(id);
    if (end === null) return errorMessage(RECREATED, readsCodes);
    if (next === undefined || next <= end) return null;
    const offsets = { requested: next, available: BigInt(end) };
    return { type: "subscribe_cursor_error", reason: "in_future", ...offsets, diverged: true };
  }

  /**
   * The offset from which the log that a client knows as `id` may differ from this log; `null` if
   * `id` is from another incarnation of the stream or cache.
   */
  #commonEnd(id: string): number | null {
    if (id === "") return Infinity;
    const match = /^(\d{1,16})(?:\.(\d{1,16})\.(\d{1,16}))?$/.exec(id);
    if (match === null || Number(match[1]) !== this.#incarnation) return null;
    const generation = Number(match[2] ?? 0);
    const history = this.#generations?.history ?? [];
    // An id without a generation matches the whole log, unless a restore has recorded generation 0.
    if (match[2] === undefined && history[0]?.generation !== 0) return Infinity;
    const end = history.find((epoch) => epoch.generation > generation)?.start ?? Infinity;
    const before = history.findLast((epoch) => epoch.generation <= generation);
    const neverArrived = before !== undefined && before.generation < generation;
    return neverArrived ? Math.min(end, Number(match[3])) : end;
  }
}
