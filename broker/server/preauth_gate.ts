// Limits a connection until one of its streams authenticates: open streams, streams read
// concurrently, and refused tokens. A connection that exceeds a limit is closed (spec/wire.md
// §1.6).

/** Why an unauthenticated connection is closed. The text is part of the protocol. */
export type PreauthExcess = "too many streams before authentication" | "too many refused tokens";

/** Streams that may be open on a connection on which none has authenticated. */
export const MAX_UNKNOWN_STREAMS = 64;
/** Number of refused tokens after which an unauthenticated connection is closed. */
export const MAX_REFUSED_TOKENS = 8;

/** Counts a connection's unauthenticated streams, and limits how many are read at once. */
export class PreauthGate {
  readonly #readAtOnce: number;
  readonly #onExcess: (excess: PreauthExcess) => void;
  readonly #waiting: (() => void)[] = [];
  #inside = 0;
  #refused = 0;
  /** Whether a stream has authenticated. From then on only the concurrency limit applies. */
  #isKnown = false;

  /** `onExcess` is called when the connection has to be closed, perhaps more than once. */
  constructor(readAtOnce: number, onExcess: (excess: PreauthExcess) => void) {
    this.#readAtOnce = readAtOnce;
    this.#onExcess = onExcess;
  }

  /** Whether further tokens are refused without being verified. */
  get isShut(): boolean {
    return !this.#isKnown && this.#refused >= MAX_REFUSED_TOKENS;
  }

  /** Resolves when the stream may be read. */
  enter(): Promise<void> | undefined {
    const open = this.#inside + this.#waiting.length;
    if (!this.#isKnown && open >= Math.max(MAX_UNKNOWN_STREAMS, this.#readAtOnce)) {
      this.#onExcess("too many streams before authentication");
    }
    if (this.#inside < this.#readAtOnce) {
      this.#inside++;
      return undefined;
    }
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Releases a stream's slot, when the stream has authenticated or ended. */
  leave(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#inside--;
    else next();
  }

  accepted(): void {
    this.#isKnown = true;
  }

  refused(): void {
    if (this.#isKnown) return;
    this.#refused++;
    if (this.#refused === MAX_REFUSED_TOKENS) this.#onExcess("too many refused tokens");
  }
}
