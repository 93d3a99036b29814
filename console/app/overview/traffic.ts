// Computes rates and health from broker statistics. Pure. Rates use each broker's own uptime and
// last two samples, so a slow response or a restart causes no spike.

import type { InspectedBroker } from "@felix/client";

/** A broker's disk is shown as full for this long after it last refused a write. */
const FULL_MS = 5 * 60_000;

/** The name of a broker counter that is charted. */
export type Figure = "published" | "delivered" | "acknowledged" | "cacheRequests";

/** A broker's latest statistics, plus whether its disk counts as full. */
export interface BrokerState extends InspectedBroker {
  /** Whether it recently refused a write because its disk was full. */
  readonly isFull: boolean;
}

interface Seen {
  readonly last: InspectedBroker;
  readonly before: InspectedBroker | undefined;
  /** The broker's uptime when its count of writes refused for a full disk last increased. */
  readonly fullAtMs: number;
}

/** The latest statistics of each broker. */
export class Traffic {
  #seen = new Map<string, Seen>();

  /** Records the latest statistics of each broker, and forgets brokers that did not respond. */
  record(answers: readonly InspectedBroker[]): void {
    this.#seen = new Map(answers.map((last): [string, Seen] => {
      const known = this.#seen.get(last.nodeId);
      if (known === undefined || known.last.uptimeMs >= last.uptimeMs) {
        return [last.nodeId, { last, before: undefined, fullAtMs: -Infinity }];
      }
      const fullAtMs = last.fullWrites > known.last.fullWrites ? last.uptimeMs : known.fullAtMs;
      return [last.nodeId, { last, before: known.last, fullAtMs }];
    }));
  }

  /** The brokers that answered in the last round. */
  brokers(): BrokerState[] {
    return [...this.#seen.values()].map(({ last, fullAtMs }) => ({
      ...last,
      isFull: last.uptimeMs - fullAtMs < FULL_MS,
    }));
  }

  /** A counter's rate, summed over all brokers; `null` until some broker has two samples. */
  perSecond(figure: Figure): number | null {
    let sum: number | null = null;
    for (const { last, before } of this.#seen.values()) {
      if (before === undefined) continue;
      const added = Math.max(0, last[figure] - before[figure]);
      sum = (sum ?? 0) + added * 1000 / (last.uptimeMs - before.uptimeMs);
    }
    return sum;
  }
}
