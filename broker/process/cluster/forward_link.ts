// Client requests between this broker and the others (spec/replication.md §11): who is asked, and
// what others are answered. Rules: a shard is served to others under the generation and the life
// that both sides know; where its leader is the control plane says, never an answer.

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

/** How often a broker that is behind looks whether it has heard more. */
const LOOK_MS = 20;
/** How long requests of others may take when this broker stops, and their answers to leave. */
const REST_MS = 1000;
const LINGER_MS = 100;

/** What this takes. */
export interface ForwardingOptions {
  readonly map: ClusterMap;
  /** Called once others are listened to. */
  readonly peers: () => Pick<Peers, "forward" | "counters">;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number) => Promise<void>;
  /** How long a request waits until this broker knows as much as the one that handed it on. */
  readonly routeWaitMs: number;
}

/** How this broker stands to a shard that another one takes it to lead. */
type Standing =
  | "serving"
  /** The other one knows more. */
  | "behind"
  /** It leads the shard, and is not ready. */
  | "opening"
  /** The other one knows less. */
  | ForwardTarget;

/** Hands requests on, and answers those that others hand on. */
export class Forwarding implements ForwardLinks {
  readonly #options: ForwardingOptions;
  #serve: ServeForward | null = null;
  /** Requests of others that are being served, and when the last one was answered. */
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

  /** Takes no more requests of others, and sees that those that it has are answered. */
  async rest(): Promise<void> {
    const { nowMs, sleep } = this.#options;
    this.#serve = null;
    const endMs = nowMs() + REST_MS;
    while (this.#serving > 0 && nowMs() < endMs) await sleep(LOOK_MS);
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
    const { map, peers } = this.#options;
    const incarnation = map.leadershipOf(shard)?.incarnation ?? null;
    const message = forwardMessage(shard, generation, token, request);
    const answer = answerIn(await peers().forward(node, message, incarnation, timeoutMs));
    const isOurs = answer.kind === "not_leader" && answer.leader.node === map.self.node_id;
    // The control plane will say so soon.
    return isOurs ? { kind: "refused", code: "stale_route", detail: "this broker leads" } : answer;
  }

  /** Answers another broker. */
  readonly answer: AnswerForward = async (message, incarnation) => {
    if (message.credential === null) {
      return forwardError(message, "unauthorized", "the forwarded request has no client token");
    }
    const shard = shardIn(message);
    const { generation } = message.shard;
    const standing = await this.#settled(shard, incarnation, generation);
    if (standing === "behind") {
      return forwardError(message, "stale_route", "this broker does not have the assignment yet");
    }
    if (standing === "opening" || this.#serve === null) {
      return forwardError(message, "unavailable", "the shard is not open yet");
    }
    if (standing !== "serving") return this.#notLeader(standing);
    this.#serving++;
    const answer = await this.#serve(shard, message.credential, requestIn(message)).finally(() => {
      this.#serving--;
      this.#servedMs = this.#options.nowMs();
    });
    if (answer.kind === "refused" && answer.code === "stale_route") {
      // It went elsewhere while the request waited for its turn.
      const next = this.#standing(shard, incarnation, generation);
      if (typeof next === "object") return this.#notLeader(next);
    }
    return answerMessage(message, answer);
  };

  #notLeader({ node, generation }: ForwardTarget): PeerMessage {
    const address = this.#options.map.peerAddressOf(node) ?? "";
    return { kind: Kind.notLeader, node, address, generation };
  }

  /** What the other one knows of is heard here soon, too. */
  async #settled(
    shard: NamedShard,
    incarnation: number | null,
    generation: number,
  ): Promise<Standing> {
    const { nowMs, sleep, routeWaitMs } = this.#options;
    let standing = this.#standing(shard, incarnation, generation);
    if (standing !== "behind") return standing;
    const endMs = nowMs() + routeWaitMs;
    while (standing === "behind" && nowMs() < endMs) {
      await sleep(LOOK_MS);
      standing = this.#standing(shard, incarnation, generation);
    }
    return standing;
  }

  #standing(shard: NamedShard, incarnation: number | null, generation: number): Standing {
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
