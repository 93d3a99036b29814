// When the answers to one stream's publishes leave (spec/wire.md §8.3, spec/wire-next.md §6.1).
// Rule: without a window each leaves when it is ready; with one they keep the order of the
// publishes, unless the client takes plain ones as they come: then a producer's batches alone do.

import type { ClientInfo } from "../negotiation.ts";
import type { Answer } from "./publish_answer.ts";

/** Answers that were given and are taken out of the list together. */
const MAX_GIVEN = 1024;

/** The answers of one stream that wait for those before them. */
export class PublishOrder {
  readonly #client: ClientInfo;
  readonly #write: (answer: Answer) => void;
  readonly #answers: Answer[] = [];
  #head = 0;

  /** `write` gives an answer to the client. */
  constructor(client: ClientInfo, write: (answer: Answer) => void) {
    this.#client = client;
    this.#write = write;
  }

  /** An answer is owed; called in the order of the publishes. */
  expect(answer: Answer): void {
    if (this.#isKept(answer)) this.#answers.push(answer);
  }

  /** It is settled: it leaves, with those that waited for it, as soon as it may. */
  ready(answer: Answer): void {
    if (!this.#isKept(answer)) return this.#write(answer);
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

  #isKept({ isIdempotent }: Answer): boolean {
    const { publishWindow, answersOnCompletion } = this.#client;
    return publishWindow > 0 && (!answersOnCompletion || isIdempotent);
  }
}
