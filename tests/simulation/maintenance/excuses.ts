// The differences that the guides state, and the methods that need no row.

import { ADAPTER_ROWS } from "./calls/adapters.ts";
import { CROSSED, type Difference } from "./calls/caller.ts";
import { ONLY_RESTART } from "./calls/scenario.ts";
import { LOST_CLAIMS } from "./durations/streams.ts";

export interface Excuse {
  /** The rows that may differ; by default, all. */
  readonly rows?: readonly string[];
  /** What the report of the difference must contain. */
  readonly text?: string;
  readonly page: string;
  readonly sentence: string;
}

export const EXCUSES: readonly Excuse[] = [
  {
    text: `${CROSSED}: fails with OutcomeUnknownError`,
    page: "docs/guarantees.md",
    sentence: "Only a write that crosses the final close on the wire has an unknown outcome.",
  },
  {
    rows: [
      "ClaimControl.extend",
      "visibilityMs, of a group's claim",
      "GroupHandle.consume, of a slow record",
    ],
    page: "docs/streams.md",
    sentence: "Claims are held in memory unless the group is ordered, has limits or has " +
      '`claims: "durable"`, so records that were claimed at that moment are delivered again.',
  },
  {
    rows: ["GroupHandle.consume"],
    text: JSON.stringify([`each once, in order${LOST_CLAIMS}`, [1]]),
    page: "docs/streams.md",
    sentence: "records that were claimed at that moment are delivered again.",
  },
  {
    rows: ADAPTER_ROWS.map(({ name }) => name),
    text: `${ONLY_RESTART}: fails with ConnectionError`,
    page: "docs/adapters.md",
    sentence: "Once the client knows that it is disconnected, requests fail within a second",
  },
  {
    rows: ["CacheHandle.getOrSet"],
    text: `${ONLY_RESTART}: fails with ConnectionError`,
    page: "docs/caches.md",
    sentence: "with a `ConnectionError` within a second once the client knows that it is",
  },
  {
    rows: ["StreamHandle.trim"],
    text: "fails with OffsetMismatchError",
    page: "docs/guarantees.md",
    sentence: "A new leader takes one offset, so an earlier `expectedOffset` no longer matches.",
  },
  {
    rows: ["visibilityMs, of a job's lost claim"],
    page: "docs/guarantees.md",
    sentence: "A job's claim lasts at most its whole `visibilityMs` again.",
  },
  {
    rows: ["lockMs, of a slow getOrSet with a waiter"],
    text: "[2,null]",
    page: "docs/guarantees.md",
    sentence: "A `getOrSet` whose loader is running returns its value, but stores nothing.",
  },
  {
    rows: ["keyConcurrency, the turns of its keys"],
    page: "docs/guarantees.md",
    sentence: "Keys begin their turns again with the oldest job.",
  },
  {
    rows: ["GroupHandle.delete, beside a busy consumer"],
    page: "docs/guarantees.md",
    sentence: "A consumer that has not yet learned that its group was deleted creates it again.",
  },
];

export function isExcused(difference: Difference): boolean {
  return EXCUSES.some(({ rows, text = "" }) =>
    (rows?.includes(difference.row) ?? true) && difference.text.includes(text)
  );
}

/** Why a method of docs/reference, an option or an HTTP route has no row. */
export const WITHOUT_ROW: Readonly<Record<string, RegExp>> = {
  "It sends no request": new RegExp(
    [
      /\.(?:constructor|text|json|header|traced|stats|positions|checkpoint|resumeOffsets)$/,
      /^CacheMirror\.(?:get|has|entries)$/,
      /^FelixClient\.(?:endpoints|supports|connections|metrics)$/,
      /^(?:KeyvStore\.on|QueueEvents\.close|HandlerJob\.idempotencyKey)$/,
      /\.(?:stream|cache|namespace|counters|group|queue|job)$/,
    ].map(({ source }) => source).join("|"),
  ),
  "The program implements it":
    /^(?:ClientHooks|FelixLogger|TokenProvider|JobCodec|HandlerOfAnyJob|ConsumeOptions)\./,
  "It wraps or describes a method that has a row": /^(?:Typed\w+|HandlerJob|ChildTarget)\./,
  "It reports on the brokers, so maintenance changes its answer": /^Inspector\./,
  "It reports that its list is incomplete, and `sim cluster` has Kafka's clients": /\.kafkaGroups$/,
  "Only the control plane serves it, and the simulation does not restart that": /\.createToken$/,
  "The conformance suite closes a client beside each write": /^FelixClient\.close$/,
  "It times only the client":
    /^(?:wait|linger|maxDelay|drain|assumedVisibility|retryAfter|reread)Ms$/,
  "It times only the client's connections and retries":
    /^(?:(?:request|dial|idle)Timeout|keepAlive|backoff|maxBackoff|deadline)Ms$/,
  "It is a result": /^(?:heldMs|remainingMs)$/,
};
