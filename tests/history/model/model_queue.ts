// The model broker's consumer group: expiring claims, attempt counts and dead letters. A new leader
// loses claims and its predecessor's latest acknowledgements.

import type { GroupCall, Outcome } from "../entry.ts";
import type { ModelCalls, ModelLog } from "./model_calls.ts";

const VISIBILITY_MS = 200;
const MAX_ATTEMPTS = 3;
const BATCH = 4;

interface Progress {
  attempt: number;
  /** When the record's claim expires. */
  heldUntilMs: number;
  end: "ack" | "dead" | null;
}

export class ModelQueue {
  readonly #calls: ModelCalls;
  readonly #log: ModelLog;
  readonly #records = new Map<number, Progress>();
  /** Claims that consumers hold, including expired ones. */
  #claims: { readonly offset: number; readonly attempt: number }[] = [];
  #generation = 0;

  constructor(calls: ModelCalls, log: ModelLog) {
    this.#calls = calls;
    this.#log = log;
    const { object, shard } = log;
    calls.entries.push({
      kind: "group",
      object,
      shard,
      group: "g",
      start: 0,
      visibilityMs: VISIBILITY_MS,
      maxAttempts: MAX_ATTEMPTS,
      drained: true,
    });
    this.#lead();
  }

  /** Performs one call or a leader change. */
  step(): void {
    const { random, entries } = this.#calls;
    const dice = random.next();
    if (dice < 0.4) this.#poll(this.#calls.outcome(["unknown"]));
    else if (dice < 0.85) this.#settle(random.chance(0.7) ? "ack" : "nack", this.#calls.outcome());
    else if (dice < 0.9) {
      entries.push({ ...this.#call(), kind: "describe", cursor: this.#cursor() });
    } else if (dice < 0.94) this.#listDeadLetters();
    else if (dice < 0.97) this.#tryAgain();
    else this.#lead();
  }

  /** Consumes until the queue is empty. */
  drain(): void {
    while (this.#cursor() < this.#log.values.length) {
      this.#calls.nowMs += VISIBILITY_MS;
      this.#claims = [];
      this.#poll("ok");
      while (this.#claims.length > 0) this.#settle("ack", "ok");
    }
    this.#listDeadLetters();
  }

  #call(outcome: Outcome = "ok"): GroupCall {
    const { object, shard } = this.#log;
    const client = `consumer ${this.#calls.random.below(2)}`;
    const broker = `broker ${this.#generation}`;
    return { ...this.#calls.call(client, object, outcome), shard, group: "g", broker };
  }

  #of(offset: number): Progress {
    const progress = this.#records.get(offset) ?? { attempt: 0, heldUntilMs: 0, end: null };
    this.#records.set(offset, progress);
    const isOver = progress.heldUntilMs <= this.#calls.nowMs && progress.end === null;
    if (isOver && progress.attempt >= MAX_ATTEMPTS) progress.end = "dead";
    return progress;
  }

  /** The first record that is not finished. */
  #cursor(): number {
    const { values } = this.#log;
    const first = values.findIndex((value, at) => value !== null && this.#of(at).end === null);
    return first < 0 ? values.length : first;
  }

  #poll(outcome: Outcome): void {
    const { nowMs, entries } = this.#calls;
    const claims: { offset: number; attempt: number }[] = [];
    for (const [offset, value] of this.#log.values.entries()) {
      const progress = this.#of(offset);
      const isFree = value !== null && progress.end === null && progress.heldUntilMs <= nowMs;
      if (!isFree || claims.length === BATCH) continue;
      progress.heldUntilMs = nowMs + VISIBILITY_MS;
      claims.push({ offset, attempt: ++progress.attempt });
    }
    const isAnswered = outcome === "ok";
    entries.push({ ...this.#call(outcome), kind: "poll", claims: isAnswered ? claims : [] });
    if (isAnswered) this.#claims.push(...claims);
  }

  #settle(how: "ack" | "nack", wanted: Outcome): void {
    const claim = this.#claims.shift();
    if (claim === undefined) return;
    const progress = this.#of(claim.offset);
    const isHeld = progress.end === null && progress.attempt === claim.attempt &&
      progress.heldUntilMs > this.#calls.nowMs;
    const outcome = isHeld ? wanted : "fail";
    const { offset } = claim;
    this.#calls.entries.push({ ...this.#call(outcome), kind: "settle", how, offset });
    if (!this.#calls.lands(outcome)) return;
    if (how === "ack") progress.end = "ack";
    else progress.heldUntilMs = 0;
  }

  #listDeadLetters(): void {
    const offsets = [...this.#log.values.keys()].filter((at) => this.#of(at).end === "dead");
    this.#calls.entries.push({ ...this.#call(), kind: "dead letters", offsets });
  }

  #tryAgain(): void {
    for (const [offset, { end }] of this.#records) if (end === "dead") this.#records.delete(offset);
    this.#calls.entries.push({ ...this.#call(), kind: "reposition" });
  }

  /** Elects a new leader, which appends its marker record and loses all unreplicated state. */
  #lead(): void {
    const { random, nowMs, entries } = this.#calls;
    const { object, shard, values } = this.#log;
    const generation = ++this.#generation;
    const broker = `broker ${generation}`;
    const [assignedMs, openedMs] = [nowMs - random.next(), nowMs + random.next()];
    entries.push({ kind: "leadership", object, shard, broker, generation, assignedMs, openedMs });
    values.push(null);
    for (const [offset, { end }] of this.#records) {
      if (end === null || end === "ack" && random.chance(0.1)) this.#records.delete(offset);
    }
  }
}
