// Questions that only the leading instance can answer, whichever instance was asked
// (spec/controlplane.md §7.2). Rule: they leave no trace in the log; whoever answers proves first
// that it leads, where that matters.

import { PlacementRefusal } from "../placement/refusal.ts";
import type { RefusalCode as PlacementCode } from "../placement/refusal.ts";
import { CommandRefused } from "../state/command_refused.ts";
import type { RefusalCode } from "../state/command_refused.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";

type Answer =
  | { readonly ok: unknown }
  | { readonly refused: RefusalCode; readonly message: string }
  | { readonly misplaced: PlacementCode; readonly message: string }
  | { readonly unavailable: true; readonly message: string };

/** The way to the leading instance from every one of them. */
export class LeaderDesk {
  readonly #store: MetadataStore;
  readonly #answers = new Map<string, (question: unknown) => Promise<unknown>>();

  constructor(store: MetadataStore) {
    this.#store = store;
    store.answerAsLeader = async (question) => encode(await this.#answer(question));
  }

  /**
   * Adds a kind of question. What comes back has the leading instance answer one: it throws what
   * `answer` threw there, if that is a refusal, or `StoreUnavailable`. Both sides are plain JSON.
   */
  add<Question, Result>(
    name: string,
    answer: (question: Question) => Promise<Result>,
  ): (question: Question) => Promise<Result> {
    this.#answers.set(name, answer as (question: unknown) => Promise<unknown>);
    return async (question) => {
      return decodeResult(await this.#store.askLeader(encodeQuestion(name, question))) as Result;
    };
  }

  async #answer(bytes: Uint8Array): Promise<Answer> {
    const { name, question } = JSON.parse(new TextDecoder().decode(bytes));
    const answer = this.#answers.get(name);
    // Instances of different builds serve together while one after the other is replaced.
    if (answer === undefined) {
      return { unavailable: true, message: `the leader does not support ${name}` };
    }
    try {
      return { ok: await answer(question) };
    } catch (error) {
      if (error instanceof CommandRefused) return { refused: error.code, message: error.message };
      if (error instanceof PlacementRefusal) {
        return { misplaced: error.code, message: error.message };
      }
      if (error instanceof StoreUnavailable) return { unavailable: true, message: error.message };
      throw error;
    }
  }
}

function encode(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** The bytes of a question of the kind `name`. */
export function encodeQuestion(name: string, question: unknown): Uint8Array {
  return encode({ name, question });
}

/** The result in the leader's answer; throws its refusal, or `StoreUnavailable`. */
export function decodeResult(bytes: Uint8Array): unknown {
  const answer = JSON.parse(new TextDecoder().decode(bytes)) as Answer;
  if ("ok" in answer) return answer.ok;
  if ("refused" in answer) throw new CommandRefused(answer.refused, answer.message);
  if ("misplaced" in answer) throw new PlacementRefusal(answer.misplaced, answer.message);
  throw new StoreUnavailable(answer.message);
}
