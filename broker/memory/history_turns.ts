// A reader of history takes the send memory in turns of a second, and is charged for the
// transport's buffer during each. If readers took turns page by page, all of them would fill that
// buffer at once.

import { MAX_PAGE_BYTES } from "../core/mod.ts";
import type { SendMemory } from "./send_memory.ts";

const TURN_MS = 1000;
const BUFFER_BYTES = 2 * 1024 * 1024;

export class HistoryTurns {
  #endMs = -Infinity;

  constructor(readonly context: { readonly sending: SendMemory; readonly nowMs: () => number }) {}

  /** What the reader must add to its hold while it is behind. */
  get bytes(): number {
    return this.context.nowMs() < this.#endMs ? BUFFER_BYTES : 0;
  }

  /** Calls `read` for one page, in this turn or the next. */
  run(read: () => Promise<void>): Promise<void> {
    if (this.bytes > 0) return read();
    return this.context.sending.run(MAX_PAGE_BYTES, () => {
      this.#endMs = this.context.nowMs() + TURN_MS;
      return read();
    });
  }
}
