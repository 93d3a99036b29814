// Answers given in the order of the requests of their stream (spec/wire.md §4.2): one that is ready
// early waits for those before it, refusals too, since an `error` names no request. Requests whose
// answers are owed are bounded, in number and in bytes.

import { encodeMessage } from "@felix/wire";
import type { Message } from "@felix/wire";
import type { AnswerBudget } from "./answer_budget.ts";
import type { Outbox } from "./outbox.ts";

/** Answers of one stream that may be owed before its requests are left unread. */
const MAX_OWED = 256;
const MAX_OWED_BYTES = 1024 * 1024;
/** What an answer at hand counts while it waits. */
const READY_BYTES = 256;

interface Place {
  readonly bytes: number;
  /** Gives the answer. */
  answer: (() => void) | null;
}

/** What one stream owes its client. */
export class OrderedAnswers {
  readonly #budget: AnswerBudget;
  readonly #outbox: Outbox;
  readonly #onAnswered: () => void;
  #places: Place[] = [];
  #owedBytes = 0;
  #waiters: (() => void)[] = [];

  /** `onAnswered` is called after answers were given outside the call that asked for them. */
  constructor(budget: AnswerBudget, outbox: Outbox, onAnswered: () => void) {
    this.#budget = budget;
    this.#outbox = outbox;
    this.#onAnswered = onAnswered;
  }

  /** Answers owed now. */
  get owed(): number {
    return this.#places.length;
  }

  /** Whether no further request should be read. */
  get full(): boolean {
    return this.#places.length >= MAX_OWED || this.#owedBytes >= MAX_OWED_BYTES;
  }

  /** Resolves when there is room. */
  async room(): Promise<void> {
    while (this.full) await this.#change();
  }

  /** Resolves when nothing is owed. */
  async allAnswered(): Promise<void> {
    while (this.#places.length > 0) await this.#change();
  }

  /** Gives an answer that is at hand: at once, unless others are owed before it. */
  say(message: Message): void {
    if (this.#places.length === 0) return encodeMessage(message, this.#outbox.writer);
    const answer = (): void => encodeMessage(message, this.#outbox.writer);
    this.#take({ bytes: READY_BYTES, answer });
  }

  /** Takes a place for `work`: `answer` or `refuse` gets in its turn what became of it. */
  add<Result>(
    bytes: number,
    work: Promise<Result>,
    answer: (result: Result) => void,
    refuse: (error: unknown) => void,
  ): void {
    const place: Place = { bytes, answer: null };
    this.#take(place);
    const ready = (given: () => void): void => {
      place.answer = given;
      if (this.#places[0] === place) this.#give();
    };
    work.then(
      (result) => ready(() => answer(result)),
      (error) => ready(() => refuse(error)),
    );
  }

  #take(place: Place): void {
    this.#places.push(place);
    this.#owedBytes += place.bytes;
    this.#budget.change(place.bytes);
  }

  #give(): void {
    let given = 0;
    for (; this.#places[given]?.answer; given++) {
      const { answer, bytes } = this.#places[given]!;
      answer!();
      this.#owedBytes -= bytes;
      this.#budget.change(-bytes);
    }
    this.#places.splice(0, given);
    this.#onAnswered();
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const resolve of waiters) resolve();
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }
}
