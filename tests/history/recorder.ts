// Records the clients' history as compressed text, so that hours of it fit in memory. Every started
// call is included, with an unknown outcome until it ends.

import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Entry, Operation, Outcome } from "./entry.ts";
import { lineOf, parseHistory } from "./text.ts";

/** Block size, small enough that compressing a block delays clients by only a few milliseconds. */
const BLOCK_CHARACTERS = 256 * 1024;

type Kind = Operation["kind"];

/** A call whose outcome is not yet known; its result fields are empty. */
export type Begun<Name extends Kind = Kind> =
  & { readonly kind: Name }
  & Omit<
    Extract<Operation, { readonly kind: Name }>,
    "kind" | "invokedMs" | "completedMs" | "outcome"
  >;

/** A call in flight. */
export interface RunningCall<Name extends Kind> {
  /** Records the outcome and result. Later calls are ignored. */
  end(outcome: Outcome, answer?: Partial<Begun<Name>>): void;
}

export class Recorder {
  readonly #now: () => number;
  readonly #running = new Map<object, { readonly call: Begun; readonly invokedMs: number }>();
  readonly #blocks: Uint8Array[] = [];
  #lines: string[] = [];
  #characters = 0;

  /** `now` is the monotonic clock shared by all clients, in milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Starts recording a call. Invoke this right before sending the request. */
  begin<Name extends Kind>(call: Begun<Name>): RunningCall<Name> {
    const running: RunningCall<Name> = {
      end: (outcome, answer) => {
        if (!this.#running.delete(running)) return;
        const completedMs = this.#now();
        this.note({ ...call, ...answer, invokedMs, completedMs, outcome } as unknown as Operation);
      },
    };
    const invokedMs = this.#now();
    this.#running.set(running, { call, invokedMs });
    return running;
  }

  /** Adds a complete entry: a final log, leader, group, or call with its own times. */
  note(entry: Entry): void {
    const line = `${lineOf(entry)}\n`;
    this.#lines.push(line);
    this.#characters += line.length;
    if (this.#characters < BLOCK_CHARACTERS) return;
    this.#blocks.push(deflateRawSync(this.#lines.join(""), { level: 1 }));
    this.#lines = [];
    this.#characters = 0;
  }

  /** Yields the history so far as text, in chunks of whole lines; calls in flight come last. */
  *text(): Generator<string> {
    const decoder = new TextDecoder();
    for (const block of this.#blocks) yield decoder.decode(inflateRawSync(block));
    const completedMs = this.#now();
    const running = [...this.#running.values()].map(({ call, invokedMs }) =>
      `${lineOf({ ...call, invokedMs, completedMs, outcome: "unknown" } as Operation)}\n`
    );
    yield [...this.#lines, ...running].join("");
  }

  /** Parses and returns all entries recorded so far. */
  history(): Entry[] {
    const entries: Entry[] = [];
    for (const part of this.text()) for (const entry of parseHistory(part)) entries.push(entry);
    return entries;
  }

  /** Total size of the compressed blocks. */
  get storedBytes(): number {
    return this.#blocks.reduce((sum, { length }) => sum + length, 0);
  }
}
