// Forwards requests to the leaders of their shards, with retries (spec/replication.md §11.2).
// `forward_rules.ts` decides each next step; attempts begin within one budget, and each ends only
// after the rest of that budget has passed without progress.

import type { BrokerSettings } from "../../config/settings.ts";
import type { ClusterView, NamedShard } from "../cluster_view.ts";
import { notServed } from "../redirect.ts";
import type { ForwardDone, ForwardLinks, ForwardRequest, ForwardTarget } from "./types.ts";
import { stepAfter } from "./forward_rules.ts";
import type { Refusal } from "../refusal.ts";

const MARGIN_MS = 500;
/** The polling interval while waiting for a new leader. */
const POLL_MS = 20;

export type Forwarded =
  | ForwardDone & { readonly by: ForwardTarget }
  | { readonly kind: "refusal"; readonly refusal: Refusal };

export interface ForwardsOptions {
  readonly links: ForwardLinks;
  readonly cluster: ClusterView;
  readonly settings: Pick<BrokerSettings, "internal">;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number) => Promise<void>;
}

export class Forwards {
  readonly #options: ForwardsOptions;
  readonly #budgetMs: number;
  /** Requests that wait for a shard to have a leader. */
  #held = 0;

  constructor(options: ForwardsOptions) {
    this.#options = options;
    const { quorumTimeoutMs, moveHoldMs } = options.settings.internal;
    // Wait longer than the leader's own quorum timeout plus its pause during a handover, so that
    // the leader's error arrives before this timeout.
    this.#budgetMs = quorumTimeoutMs + moveHoldMs + MARGIN_MS;
  }

  /** Forwards a request with the client's own token. Never rejects. */
  async send(shard: NamedShard, token: string, request: ForwardRequest): Promise<Forwarded> {
    const { links, cluster, nowMs, sleep } = this.#options;
    const { counters } = links;
    const endMs = nowMs() + this.#budgetMs;
    const asked: ForwardTarget[] = [];
    let leader = links.leaderOf(shard) ?? await this.#hold(shard);
    while (leader !== null) {
      if (links.mayForwardTo?.(leader.node) === false) {
        counters.forwards.refused++;
        return { kind: "refusal", refusal: inOtherRegion(leader) };
      }
      asked.push(leader);
      if (asked.length > 1) counters.forwardRetries++;
      const answer = await links.ask(leader, shard, token, request, endMs - nowMs());
      const step = stepAfter(answer, asked, isRead(request), endMs - nowMs());
      if (step.kind === "follow") leader = step.leader;
      else if (step.kind === "retry") {
        await sleep(step.delayMs);
        leader = newer(links.leaderOf(shard), leader);
      } else if (step.kind === "done") {
        counters.forwards.ok++;
        return { ...step.answer, by: leader };
      } else {
        counters.forwards[step.outcome]++;
        return { kind: "refusal", refusal: step.refusal ?? notServed({ cluster }, shard) };
      }
    }
    counters.forwards.refused++;
    return { kind: "refusal", refusal: this.#noLeader(shard) };
  }

  /** Waits for the next leader of a shard that this broker led; `null` on timeout. */
  async #hold(shard: NamedShard): Promise<ForwardTarget | null> {
    const { links, cluster, nowMs, sleep, settings: { internal } } = this.#options;
    if (this.#held >= internal.moveHoldMax) return null;
    this.#held++;
    const endMs = nowMs() + internal.moveHoldMs;
    let leader: ForwardTarget | null = null;
    const isInFlight = () => cluster.ownerOf(shard).unavailable === "not_ready";
    while (leader === null && isInFlight() && nowMs() < endMs) {
      await sleep(POLL_MS);
      leader = links.leaderOf(shard);
    }
    this.#held--;
    return leader;
  }

  /** The refusal when there is no broker to forward to, possibly because this one now leads. */
  #noLeader(shard: NamedShard): Refusal {
    const { cluster } = this.#options;
    if (!cluster.serves(shard)) return notServed({ cluster }, shard);
    const message = "the shard has just moved to this broker";
    return { code: "shard_unavailable", message, reason: "moving" };
  }
}

function inOtherRegion({ node }: ForwardTarget): Refusal {
  const message = `the shard's leader ${node} is in another region: connect to a broker there, ` +
    "or run felix bridge create";
  return { code: "shard_unavailable", message, reason: "region_not_routable" };
}

function isRead(request: ForwardRequest): boolean {
  return request.kind === "cache" &&
    (request.operation === "get" || request.operation === "counter_get");
}

/** Returns the newer of two leaders: the one in this broker's metadata, or the one last asked. */
function newer(seen: ForwardTarget | null, asked: ForwardTarget): ForwardTarget | null {
  return seen === null || seen.generation >= asked.generation ? seen : asked;
}
