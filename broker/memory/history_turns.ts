// A reader of history takes the send memory in turns of a second, and is charged for the
// transport's buffer during each. If readers took turns page by page, all of them would fill that
// buffer at once. A reader that would have to wait gets its first pages as small reads.

import { MAX_PAGE_BYTES } from "../core/mod.ts";
import { type Hold, type SendMemory, SMALL_BYTES } from "./send_memory.ts";

const TURN_MS = 1000;
const BUFFER_BYTES = 2 * 1024 * 1024;

interface TurnContext {
  readonly sending: SendMemory;
  readonly nowMs: () => number;
}

export class HistoryTurns {
  #endMs = -Infinity;
  /** What the reader may still take in small reads; negative once it has needed more. */
  #smallBytes = SMALL_BYTES;

  /** `hold` is that of the reader's event stream. */
  constructor(readonly context: TurnContext, readonly hold: Hold) {}

  /** What the reader must add to its hold while it is behind. */
  get bytes(): number {
    return this.context.nowMs() < this.#endMs ? BUFFER_BYTES : 0;
  }

  /**
   * Reads one page, in this turn or the next, and then calls `deliver`. `fetch` resolves to the
   * size of the page, which it keeps only if that is within `limitBytes`.
   */
  run(fetch: (limitBytes: number) => Promise<number>, deliver: () => void): Promise<void> {
    const readPage = async (): Promise<void> => {
      await fetch(Infinity);
      deliver();
    };
    if (this.bytes > 0) return readPage();
    const read = (): Promise<void> => {
      this.#endMs = this.context.nowMs() + TURN_MS;
      return readPage();
    };
    const readIfSmall = async (): Promise<boolean> => {
      this.#smallBytes -= await fetch(this.#smallBytes);
      if (this.#smallBytes < 0) return false;
      deliver();
      return true;
    };
    return this.context.sending.run(this.hold, {
      bytes: MAX_PAGE_BYTES,
      read,
      readIfSmall: this.#smallBytes > 0 ? readIfSmall : undefined,
    });
  }
}
