// Sends a stream's responses in request order (spec/wire.md §4.2). This includes refusals, because
// an `error` carries no request id. If the client has asked for answers by key, a cache response
// that has a request id waits only for the earlier ones on its key (§4.6), so that one key's fsync
// does not delay the others. Pending responses are bounded in number and in bytes.

import { encodeMessage } from "@felix/wire";
import type { Message } from "@felix/wire";
import { invariant } from "../../core/mod.ts";
import type { AnswerBudget } from "./answer_budget.ts";
import type { Outbox } from "./outbox.ts";

/** Pending responses at which a stream's requests are no longer read. */
const MAX_OWED = 256;
const MAX_OWED_BYTES = 1024 * 1024;
/** Bytes charged for a completed response that waits for earlier ones. */
const READY_BYTES = 256;

/** The key that a request names. An entry and a counter of one name count as one key. */
export interface CacheKey {
  readonly namespace: string;
  readonly cache: string;
  readonly key: string;
}

/** A cache request whose response is not yet known. */
export interface PendingOnKey<Result> {
  readonly request: CacheKey;
  readonly isWrite: boolean;
  readonly bytes: number;
  readonly work: Promise<Result>;
  /** Builds the response, which may be an `error`, as soon as `work` has a result. */
  readonly answer: (result: Result) => Message;
  /** Builds the response as soon as `work` has failed. */
  readonly refuse: (error: unknown) => Message;
}

interface Place {
  readonly bytes: number;
  /** Counts only for the connection, so that reads on one stream run at the same time. */
  readonly reservedBytes?: number;
  /** The qualified key of a cache request on a stream that is answered by key; otherwise `null`. */
  readonly key: string | null;
  readonly isWrite: boolean;
  /** Writes the response; `null` until it is ready. */
  answer: (() => void) | null;
  /** Whether the response is ready, and need not wait for those on other keys. Implies `key`. */
  mayPass: boolean;
}

function unkeyed(bytes: number, answer: Place["answer"], reservedBytes = 0): Place {
  return { bytes, reservedBytes, key: null, isWrite: false, answer, mayPass: false };
}

/** The client takes a response without a request id for the one to its oldest request. */
function namesRequest(message: Message): boolean {
  return "request_id" in message && message.request_id !== undefined;
}

/** The pending responses of one stream. */
export class OrderedAnswers {
  readonly #budget: AnswerBudget;
  readonly #outbox: Outbox;
  readonly #onAnswered: () => void;
  readonly #isByKey: boolean;
  /** The unwritten responses in request order. Between calls, the first is not ready. */
  readonly #places: Place[] = [];
  /**
   * Those of `#places` that have a key, in the same order (B19). No list is empty. Between calls,
   * the first of a list has no `mayPass`.
   */
  readonly #byKey = new Map<string, Place[]>();
  /** The sum of the `bytes` of `#places`. */
  #owedBytes = 0;
  #waiters: (() => void)[] = [];

  /**
   * `onAnswered` is called after responses were written asynchronously, to flush them. `isByKey`
   * says whether the client has asked for answers by key.
   */
  constructor(budget: AnswerBudget, outbox: Outbox, onAnswered: () => void, isByKey: boolean) {
    this.#budget = budget;
    this.#outbox = outbox;
    this.#onAnswered = onAnswered;
    this.#isByKey = isByKey;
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
    return new Promise((answer) => this.#take(unkeyed(0, answer)));
  }

  /** Sends a completed response, after any pending ones. */
  respond(message: Message): void {
    if (this.#places.length === 0) return encodeMessage(message, this.#outbox.writer);
    const answer = (): void => encodeMessage(message, this.#outbox.writer);
    this.#take(unkeyed(READY_BYTES, answer));
  }

  /** Whether a successful response to `request` would have to wait for a pending one. */
  mustWait(request: CacheKey): boolean {
    if (this.#places.length === 0) return false;
    const key = this.#keyOf(request);
    return key === null || this.#byKey.has(key);
  }

  /** Whether a read of this key may follow a write that is still unanswered. */
  mayFollowWrite(request: CacheKey): boolean {
    if (this.#places.length === 0) return false;
    const key = this.#keyOf(request);
    return key === null || (this.#byKey.get(key)?.some(({ isWrite }) => isWrite) ?? false);
  }

  /** Sends the completed response to a cache request, after those that it must wait for. */
  respondOnKey(request: CacheKey, message: Message): void {
    const hasId = namesRequest(message);
    const mustWait = hasId ? this.mustWait(request) : this.#places.length > 0;
    if (!mustWait) return encodeMessage(message, this.#outbox.writer);
    const key = this.#keyOf(request);
    const answer = (): void => encodeMessage(message, this.#outbox.writer);
    this.#take({ bytes: READY_BYTES, key, isWrite: false, answer, mayPass: hasId && key !== null });
  }

  /** Reserves the next response slot for a cache request. */
  addOnKey<Result>({ request, isWrite, bytes, work, answer, refuse }: PendingOnKey<Result>): void {
    const place: Place = {
      bytes,
      key: this.#keyOf(request),
      isWrite,
      answer: null,
      mayPass: false,
    };
    this.#take(place);
    const ready = (message: Message): void => {
      place.answer = () => encodeMessage(message, this.#outbox.writer);
      place.mayPass = place.key !== null && namesRequest(message);
      this.#give(place);
    };
    work.then((result) => ready(answer(result)), (error) => ready(refuse(error)));
  }

  /**
   * Reserves the next response slot for `work`. Once all earlier responses are sent, calls `answer`
   * with its result or `refuse` with its error.
   */
  add<Result>(
    bytes: number,
    work: Promise<Result>,
    answer: (result: Result) => void,
    refuse: (error: unknown) => void,
    reservedBytes = 0,
  ): void {
    const place = unkeyed(bytes, null, reservedBytes);
    this.#take(place);
    const ready = (given: () => void): void => {
      place.answer = given;
      this.#give(place);
    };
    work.then((result) => ready(() => answer(result)), (error) => ready(() => refuse(error)));
  }

  #keyOf({ namespace, cache, key }: CacheKey): string | null {
    return this.#isByKey ? `${namespace}/${cache}/${key}` : null;
  }

  #take(place: Place): void {
    this.#places.push(place);
    this.#owedBytes += place.bytes;
    this.#budget.change(place.bytes + (place.reservedBytes ?? 0));
    if (place.key === null) return;
    const onKey = this.#byKey.get(place.key);
    if (onKey === undefined) this.#byKey.set(place.key, [place]);
    else onKey.push(place);
  }

  /** Writes `ready` if its turn has come, and then every response that has waited only for it. */
  #give(ready: Place): void {
    const places = this.#places;
    if (places[0] === ready) {
      while (places[0]?.answer) this.#writeWithFollowers(places[0]);
    } else if (ready.mayPass && this.#byKey.get(ready.key!)?.[0] === ready) {
      this.#writeWithFollowers(ready);
    } else return;
    const isEmpty = this.#byKey.size === 0 && this.#owedBytes === 0;
    invariant(places.length > 0 || isEmpty, "B19: an answered request leaves nothing behind");
    this.#onAnswered();
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const resolve of waiters) resolve();
  }

  /** Writes a response, and then the next ones on its key for as long as they may pass. */
  #writeWithFollowers(first: Place): void {
    let next = this.#write(first);
    while (next?.mayPass) next = this.#write(next);
  }

  /** Writes a response, and returns the next pending one on its key. */
  #write(place: Place): Place | undefined {
    const { answer, bytes, key } = place;
    const at = this.#places.indexOf(place);
    const isDue = at === 0 || (at > 0 && place.mayPass);
    invariant(answer !== null && isDue, "B19: only a response with a request id passes others");
    answer();
    if (at === 0) this.#places.shift();
    else this.#places.splice(at, 1);
    this.#owedBytes -= bytes;
    this.#budget.change(-bytes - (place.reservedBytes ?? 0));
    if (key === null) return undefined;
    const onKey = this.#byKey.get(key);
    invariant(onKey?.[0] === place, "B19: the responses on a key keep their order");
    onKey.shift();
    if (onKey.length === 0) this.#byKey.delete(key);
    return onKey[0];
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }
}
