// Warns about queues that have no retention and so accumulate finished jobs (spec/operations.md
// §9.3). Each queue gets one warning, and another only after it has dropped below the threshold.

import { offeredCommand } from "@felix/wire/internal";
import type { StreamDefinition } from "../core/mod.ts";

const WARN_BYTES = 1024 ** 3;

type Names = Pick<StreamDefinition, "tenant" | "namespace" | "stream">;

/**
 * Returns the check. Its argument is, per stream, the bytes of finished jobs that have no
 * retention.
 */
export function unlimitedQueueCheck(
  warn: (what: string) => void,
): (bytesByStream: ReadonlyMap<Names, number>) => void {
  let warned = new Set<Names>();
  return (bytesByStream) => {
    const large = new Map([...bytesByStream].filter(([, bytes]) => bytes > WARN_BYTES));
    for (const [names, bytes] of large) {
      if (warned.has(names)) continue;
      const { tenant, namespace, stream } = names;
      const flags = { tenant, namespace, "retention-ms": 86_400_000 };
      warn(
        `queue ${tenant}/${namespace}/${stream} holds about ${
          (bytes / WARN_BYTES).toFixed(1)
        } GiB ` +
          "of finished jobs, and no retention removes them: set retentionMs, for example with " +
          `\`${offeredCommand(["queue", "update", stream, flags])}\``,
      );
    }
    warned = new Set(large.keys());
  };
}
