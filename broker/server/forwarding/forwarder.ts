// Hands requests on to the brokers that serve their shards, until one has done it or nothing more
// can be tried (spec/replication.md §11.2). What is tried next is for `forward_rules.ts` to say;
// all attempts share one budget of time.

import type { BrokerSettings } from "../../config/settings.ts";
import type { ClusterView, NamedShard } from "../cluster_view.ts";
import { notServed } from "../redirect.ts";
import type { ForwardDone, ForwardLinks, ForwardRequest, ForwardTarget } from "./types.ts";
import { stepAfter } from "./forward_rules.ts";
import type { Refusal } from "../refusal.ts";

const REST_MS = 500;
/** Between two looks whether a shard has a new leader. */
const LOOK_MS = 20;

/** What became of a request, for its client. */
export type Forwarded =
  | ForwardDone & { readonly by: ForwardTarget }
  | { readonly kind: "refusal"; readonly refusal: Refusal };

/** What this takes. */
export interface ForwardsOptions {
  readonly links: ForwardLinks;
  readonly cluster: ClusterView;
  readonly settings: Pick<BrokerSettings, "internal">;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number) => Promise<void>;
}

/** The way of a request to the broker that serves its shard. */
export class Forwards {
  readonly #options: ForwardsOptions;
  readonly #budgetMs: number;
  /** Requests that wait for a shard to have a leader. */
  #held = 0;

  constructor(options: ForwardsOptions) {
    this.#options = options;
    const { quorumTimeoutMs, moveHoldMs } = options.settings.internal;
    // An owner that waits for its copies says so itself, and its own view of who leads may be late:
    // its answer must not come too late.
    this.#budgetMs = quorumTimeoutMs + moveHoldMs + REST_MS;
  }

  /** Has it done elsewhere, with the client's own token. Never rejects. */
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
    return { kind: "refusal", refusal: this.#nobody(shard) };
  }

  /** Waits for the next leader of a shard that this broker led; `null`: there is none in time. */
  async #hold(shard: NamedShard): Promise<ForwardTarget | null> {
    const { links, cluster, nowMs, sleep, settings: { internal } } = this.#options;
    if (this.#held >= internal.moveHoldMax) return null;
    this.#held++;
    const endMs = nowMs() + internal.moveHoldMs;
    let leader: ForwardTarget | null = null;
    const isInFlight = () => cluster.ownerOf(shard).unavailable === "not_ready";
    while (leader === null && isInFlight() && nowMs() < endMs) {
      await sleep(LOOK_MS);
      leader = links.leaderOf(shard);
    }
    this.#held--;
    return leader;
  }

  /** There is no other broker to ask: perhaps because this one serves the shard by now. */
  #nobody(shard: NamedShard): Refusal {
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

/** Of who leads by this broker's own view and who was asked last: the later one. */
function newer(seen: ForwardTarget | null, asked: ForwardTarget): ForwardTarget | null {
  return seen === null || seen.generation >= asked.generation ? seen : asked;
}
