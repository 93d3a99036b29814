// Forwards requests that only the leader can answer (spec/controlplane.md §7.2). They bypass the
// Raft log, so a handler that depends on leadership must confirm it itself.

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

/** RPC from any instance to the current leader. */
export class LeaderRequests {
  readonly #store: MetadataStore;
  readonly #answers = new Map<string, (question: unknown) => Promise<unknown>>();

  constructor(store: MetadataStore) {
    this.#store = store;
    store.answerAsLeader = async (question) => encode(await this.#answer(question));
  }

  /**
   * Registers a handler and returns a function that calls it on the leader. That function rethrows
   * the handler's refusals, or throws `StoreUnavailable`. Arguments and results are JSON.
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
    // An unknown request name means that this leader runs an older build (a rolling upgrade).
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

/** Encodes a request for the handler `name`. */
export function encodeQuestion(name: string, question: unknown): Uint8Array {
  return encode({ name, question });
}

/** Decodes the leader's response; throws its refusal, or `StoreUnavailable`. */
export function decodeResult(bytes: Uint8Array): unknown {
  const answer = JSON.parse(new TextDecoder().decode(bytes)) as Answer;
  if ("ok" in answer) return answer.ok;
  if ("refused" in answer) throw new CommandRefused(answer.refused, answer.message);
  if ("misplaced" in answer) throw new PlacementRefusal(answer.misplaced, answer.message);
  throw new StoreUnavailable(answer.message);
}
