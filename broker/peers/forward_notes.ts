// The forwarded requests that this broker is serving. Their senders cannot see a quorum's progress,
// so they get a note whenever this broker extends its own wait (spec/replication.md §4.3).

import type { ReplicatedShard } from "../replication/mod.ts";
import type { ForwardMessage } from "./forward_handler.ts";

/** Minimum interval between progress notes, and the time that a frame takes before the first. */
export const NOTE_MS = 250;

export class ForwardNotes {
  readonly #serving = new Map<ForwardMessage, { notedMs: number; readonly note: () => void }>();

  /** Calls `note` on progress of the request's shard, until `answer` settles. */
  during(message: ForwardMessage, answer: Promise<unknown>, note: () => void): void {
    this.#serving.set(message, { notedMs: -Infinity, note });
    const end = (): void => void this.#serving.delete(message);
    answer.then(end, end);
  }

  /** Reports that a shard's records are on their way to a majority. */
  progressed({ kind, tenant, namespace, name, shard }: ReplicatedShard, nowMs: number): void {
    for (const [message, served] of this.#serving) {
      const to = message.shard;
      const isForShard = kind === ("payloads" in message ? "stream" : "cache") &&
        to.shard === shard && to.name === name && to.namespace === namespace &&
        to.tenant === tenant;
      if (!isForShard || nowMs - served.notedMs < NOTE_MS) continue;
      served.notedMs = nowMs;
      served.note();
    }
  }
}
