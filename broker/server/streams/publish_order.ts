// Orders the publish acks of one stream (spec/wire.md §8.3). Without a publish window, each ack is
// sent when it is ready. With a window, acks follow publish order; if the client accepts completion
// order, only those of idempotent publishes do.

import type { ClientInfo } from "../negotiation.ts";
import type { Answer } from "./publish_answer.ts";

/** Acks that have been sent are removed from the front of the pending array this many at a time. */
const MAX_GIVEN = 1024;

export class PublishOrder {
  readonly #client: ClientInfo;
  readonly #write: (answer: Answer) => void;
  readonly #answers: Answer[] = [];
  #head = 0;

  /** `write` sends an answer to the client. */
  constructor(client: ClientInfo, write: (answer: Answer) => void) {
    this.#client = client;
    this.#write = write;
  }

  /** Registers a pending answer. Call it in publish order. */
  expect(answer: Answer): void {
    if (this.#isOrdered(answer)) this.#answers.push(answer);
  }

  /** Sends a completed answer once the order allows, then any that were waiting for it. */
  ready(answer: Answer): void {
    if (!this.#isOrdered(answer)) return this.#write(answer);
    const answers = this.#answers;
    if (answers[this.#head] !== answer) return;
    while (this.#head < answers.length && answers[this.#head]!.settled) {
      this.#write(answers[this.#head++]!);
    }
    if (this.#head === answers.length) {
      answers.length = 0;
      this.#head = 0;
    } else if (this.#head >= MAX_GIVEN) {
      answers.splice(0, this.#head);
      this.#head = 0;
    }
  }

  #isOrdered({ isIdempotent }: Answer): boolean {
    const { publishWindow, answersOnCompletion } = this.#client;
    return publishWindow > 0 && (!answersOnCompletion || isIdempotent);
  }
}
