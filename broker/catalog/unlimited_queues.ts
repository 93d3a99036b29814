// Warns of queues whose finished jobs nothing removes (spec/operations.md §9.3).
// Rule: one warning per queue, and another only after it was below the threshold again.

import type { StreamDefinition } from "../core/mod.ts";

const WARN_BYTES = 1024 ** 3;

type Names = Pick<StreamDefinition, "tenant" | "namespace" | "stream">;

/** Returns the check, which takes the bytes of finished jobs without a limit by stream. */
export function unlimitedQueueCheck(
  warn: (what: string) => void,
): (bytesByStream: ReadonlyMap<Names, number>) => void {
  let warned = new Set<Names>();
  return (bytesByStream) => {
    const large = new Map([...bytesByStream].filter(([, bytes]) => bytes > WARN_BYTES));
    for (const [names, bytes] of large) {
      if (warned.has(names)) continue;
      const { tenant, namespace, stream } = names;
      warn(
        `queue ${tenant}/${namespace}/${stream} holds about ${
          (bytes / WARN_BYTES).toFixed(1)
        } GiB ` +
          "of finished jobs, and no retention removes them: set retentionMs, for example with " +
          `\`felix queue update ${stream} --namespace ${namespace} --retention-ms 86400000\``,
      );
    }
    warned = new Set(large.keys());
  };
}
