// Sends and serves client requests forwarded between brokers (spec/replication.md §11). A request
// is served only if both sides agree on the shard's generation and incarnation. A leader's address
// always comes from the control plane, never from a response.

import { forwardError, Kind } from "../../peers/mod.ts";
import type { AnswerForward, PeerMessage, Peers } from "../../peers/mod.ts";
import type { ClusterMap } from "../../cluster/metadata/cluster_map.ts";
import type { NamedShard } from "../../server/cluster_view.ts";
import type {
  ForwardAnswer,
  ForwardCounters,
  ForwardLinks,
  ForwardRequest,
  ForwardTarget,
  ServeForward,
} from "../../server/forwarding/types.ts";
import { answerIn, answerMessage, forwardMessage, requestIn, shardIn } from "./forward_messages.ts";

/** Poll interval while waiting for a newer assignment or for requests to finish. */
const POLL_MS = 20;
/** At shutdown: maximum wait for forwarded requests, and time for their responses to be sent. */
const REST_MS = 1000;
const LINGER_MS = 100;

export interface ForwardingOptions {
  readonly map: ClusterMap;
  /** Returns the peer transport; called only once it is listening. */
  readonly peers: () => Pick<Peers, "forward" | "counters">;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number) => Promise<void>;
  /** Maximum wait for this broker's assignments to catch up with the sender's. */
  readonly routeWaitMs: number;
}

/** This broker's status for a shard that the sender believes it leads. */
type ShardStatus =
  | "serving"
  /** The forwarding broker has a newer assignment than this one. */
  | "behind"
  /** This broker leads the shard but is not ready. */
  | "opening"
  /** The sender's assignment is stale; this is the current leader. */
  | ForwardTarget;

/** Forwards client requests, and serves those forwarded by other brokers. */
export class Forwarding implements ForwardLinks {
  /** Silent brokers. A write that is sent to one would end with an unknown outcome. */
  suspects: readonly string[] = [];
  readonly #options: ForwardingOptions;
  #serve: ServeForward | null = null;
  /** Forwarded requests in progress, and when the last one finished. */
  #serving = 0;
  #servedMs = -Infinity;

  constructor(options: ForwardingOptions) {
    this.#options = options;
  }

  get counters(): ForwardCounters {
    return this.#options.peers().counters;
  }

  serveWith(serve: ServeForward): void {
    this.#serve = serve;
  }

  /** Stops accepting forwarded requests and waits for those in progress. */
  async rest(): Promise<void> {
    const { nowMs, sleep } = this.#options;
    this.#serve = null;
    const endMs = nowMs() + REST_MS;
    while (this.#serving > 0 && nowMs() < endMs) await sleep(POLL_MS);
    if (nowMs() - this.#servedMs < LINGER_MS) await sleep(LINGER_MS);
  }

  leaderOf(shard: NamedShard): ForwardTarget | null {
    const { map } = this.#options;
    const { node_id: node, generation } = map.ownerOf(shard);
    if (node === undefined || node === map.self.node_id) return null;
    return { node, generation: Number(generation) };
  }

  mayForwardTo(node: string): boolean {
    return this.#options.map.mayForwardTo(node);
  }

  async ask(
    { node, generation }: ForwardTarget,
    shard: NamedShard,
    token: string,
    request: ForwardRequest,
    timeoutMs: number,
  ): Promise<ForwardAnswer> {
    if (this.suspects.includes(node)) return { kind: "unsent" };
    const { map, peers } = this.#options;
    const incarnation = map.leadershipOf(shard)?.incarnation ?? null;
    const message = forwardMessage(shard, generation, token, request);
    const answer = answerIn(await peers().forward(node, message, incarnation, timeoutMs));
    const isOurs = answer.kind === "not_leader" && answer.leader.node === map.self.node_id;
    // A redirect back to this broker means that its own assignments are stale and will soon be
    // updated, so report `stale_route`.
    return isOurs ? { kind: "refused", code: "stale_route", detail: "this broker leads" } : answer;
  }

  /** Handles a request forwarded by another broker. */
  readonly answer: AnswerForward = async (message, incarnation) => {
    if (message.credential === null) {
      return forwardError(message, "unauthorized", "the forwarded request has no client token");
    }
    const shard = shardIn(message);
    const { generation } = message.shard;
    const status = await this.#settled(shard, incarnation, generation);
    if (status === "behind") {
      return forwardError(message, "stale_route", "this broker does not have the assignment yet");
    }
    if (status === "opening" || this.#serve === null) {
      return forwardError(message, "unavailable", "the shard is not open yet");
    }
    if (status !== "serving") return this.#notLeader(status);
    this.#serving++;
    const answer = await this.#serve(shard, message.credential, requestIn(message)).finally(() => {
      this.#serving--;
      this.#servedMs = this.#options.nowMs();
    });
    if (answer.kind === "refused" && answer.code === "stale_route") {
      // The shard may have moved while the request was queued.
      const next = this.#status(shard, incarnation, generation);
      if (typeof next === "object") return this.#notLeader(next);
    }
    return answerMessage(message, answer);
  };

  #notLeader({ node, generation }: ForwardTarget): PeerMessage {
    const address = this.#options.map.peerAddressOf(node) ?? "";
    return { kind: Kind.notLeader, node, address, generation };
  }

  /** The shard's status, after waiting briefly for an assignment that the sender already has. */
  async #settled(
    shard: NamedShard,
    incarnation: number | null,
    generation: number,
  ): Promise<ShardStatus> {
    const { nowMs, sleep, routeWaitMs } = this.#options;
    let status = this.#status(shard, incarnation, generation);
    if (status !== "behind") return status;
    const endMs = nowMs() + routeWaitMs;
    while (status === "behind" && nowMs() < endMs) {
      await sleep(POLL_MS);
      status = this.#status(shard, incarnation, generation);
    }
    return status;
  }

  #status(shard: NamedShard, incarnation: number | null, generation: number): ShardStatus {
    const { map } = this.#options;
    const known = map.leadershipOf(shard);
    if (known === null || known.incarnation !== incarnation) return "behind";
    if (known.generation < generation) return "behind";
    const { leader: node } = known;
    if (node !== map.self.node_id || known.generation > generation) {
      return { node, generation: known.generation };
    }
    return map.serves(shard) ? "serving" : "opening";
  }
}
