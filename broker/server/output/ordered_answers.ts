// Sends a stream's responses in request order (spec/wire.md §4.2). This includes refusals, because
// an `error` carries no request id. Pending responses are bounded in number and in bytes.

import { encodeMessage } from "@felix/wire";
import type { Message } from "@felix/wire";
import type { AnswerBudget } from "./answer_budget.ts";
import type { Outbox } from "./outbox.ts";

/** Pending responses at which a stream's requests are no longer read. */
const MAX_OWED = 256;
const MAX_OWED_BYTES = 1024 * 1024;
/** Bytes charged for a completed response that waits for earlier ones. */
const READY_BYTES = 256;

interface Place {
  readonly bytes: number;
  /** Writes the response; `null` until it is ready. */
  answer: (() => void) | null;
}

/** The pending responses of one stream. */
export class OrderedAnswers {
  readonly #budget: AnswerBudget;
  readonly #outbox: Outbox;
  readonly #onAnswered: () => void;
  #places: Place[] = [];
  #owedBytes = 0;
  #waiters: (() => void)[] = [];

  /** `onAnswered` is called after responses were written asynchronously, to flush them. */
  constructor(budget: AnswerBudget, outbox: Outbox, onAnswered: () => void) {
    this.#budget = budget;
    this.#outbox = outbox;
    this.#onAnswered = onAnswered;
  }

  get owed(): number {
    return this.#places.length;
  }

  /** Whether no further request should be read. */
  get full(): boolean {
    return this.#places.length >= MAX_OWED || this.#owedBytes >= MAX_OWED_BYTES;
  }

  /** Resolves when another request may be read. */
  async capacity(): Promise<void> {
    while (this.full) await this.#change();
  }

  /** Resolves when no response is pending. */
  async allAnswered(): Promise<void> {
    while (this.#places.length > 0) await this.#change();
  }

  /** Resolves when the responses that are pending now have been written. */
  earlierAnswered(): Promise<void> {
    if (this.#places.length === 0) return Promise.resolve();
    return new Promise((answer) => this.#take({ bytes: 0, answer }));
  }

  /** Sends a completed response, after any pending ones. */
  respond(message: Message): void {
    if (this.#places.length === 0) return encodeMessage(message, this.#outbox.writer);
    const answer = (): void => encodeMessage(message, this.#outbox.writer);
    this.#take({ bytes: READY_BYTES, answer });
  }

  /**
   * Reserves the next response slot for `work`. Once all earlier responses are sent, calls `answer`
   * with its result or `refuse` with its error. `onError` gets the error without that wait.
   */
  add<Result>(
    bytes: number,
    work: Promise<Result>,
    answer: (result: Result) => void,
    refuse: (error: unknown) => void,
    onError?: (error: unknown) => void,
  ): void {
    const place: Place = { bytes, answer: null };
    this.#take(place);
    const ready = (given: () => void): void => {
      place.answer = given;
      if (this.#places[0] === place) this.#give();
    };
    work.then(
      (result) => ready(() => answer(result)),
      (error) => {
        onError?.(error);
        ready(() => refuse(error));
      },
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
