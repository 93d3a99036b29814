// Handles broker heartbeats (spec/controlplane.md §7.2). A response renews the broker's lease, so
// the leader sends it only after recording the heartbeat and then confirming its leadership with a
// quorum.

import type { HealthReport } from "../model/node_schemas.ts";
import type { Lifecycle, Node } from "../model/records.ts";
import { CommandRefused } from "../state/command_refused.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { FleetView } from "./fleet_view.ts";
import type { LeaderRequests } from "./leader_requests.ts";
import { NodeLiveness } from "./node_liveness.ts";
import type { Clocks, Contacts, LivenessSettings } from "./node_liveness.ts";

export interface Heartbeat extends Contacts {
  /** Shard leaders that the broker cannot reach. */
  readonly suspects: readonly string[];
  readonly health?: HealthReport | undefined;
}

/** Cluster parameters sent in every registration and heartbeat response. */
export interface FleetTerms {
  readonly heartbeat_interval_ms: number;
  readonly expiry_timeout_ms: number;
  /** Enabled fleet features, sorted. */
  readonly fleet_features: string[];
}

export interface HeartbeatAnswer extends FleetTerms {
  readonly node_id: string;
  readonly lifecycle: Lifecycle;
  /** Milliseconds by which the broker's clock is ahead of most brokers'; `null`: they disagree. */
  readonly clock_offset_ms?: number | null;
  /** How many brokers' clocks form that majority. */
  readonly clock_brokers?: number;
}

/** Forwards heartbeats to the leader and records them there. */
export class Heartbeats {
  /**
   * Sends a heartbeat to the current leader.
   * @throws {CommandRefused} `not_found`, `conflict`
   * @throws {StoreUnavailable}
   */
  readonly take: (beat: Heartbeat) => Promise<HeartbeatAnswer>;
  /** Called on the leader when a heartbeat reports a change that affects placement. */
  suspected: (() => void) | null = null;
  /** The leader's view of the brokers, cached on every instance. */
  readonly fleet: FleetView;
  readonly #store: MetadataStore;
  readonly #settings: LivenessSettings;
  readonly #clocks: Clocks;
  #liveness: NodeLiveness;
  #leadership = -1;

  constructor(
    store: MetadataStore,
    desk: LeaderRequests,
    settings: LivenessSettings,
    clocks: Clocks,
  ) {
    this.#store = store;
    this.#settings = settings;
    this.#clocks = clocks;
    this.#liveness = new NodeLiveness(settings);
    this.fleet = new FleetView(store, desk, () => this.liveness, clocks);
    this.take = desk.add("heartbeat", (beat: Heartbeat) => this.#receive(beat));
  }

  /** Liveness of the brokers; reset each time this instance becomes leader. */
  get liveness(): NodeLiveness {
    const { reign } = this.#store;
    if (reign !== this.#leadership) {
      this.#leadership = reign;
      this.#liveness = new NodeLiveness(this.#settings);
    }
    return this.#liveness;
  }

  /** Heartbeat timings and enabled features to send to brokers. */
  get terms(): FleetTerms {
    return {
      heartbeat_interval_ms: this.#settings.heartbeatIntervalMs,
      expiry_timeout_ms: this.#settings.expiryTimeoutMs,
      fleet_features: [...this.#store.state.features.entries()].map(([name]) => name),
    };
  }

  /** Unix time in ms of a broker's last heartbeat. On followers it lags by some seconds. */
  lastHeardMs(node: Node): number {
    if (!this.#store.leads) return node.status.last_heartbeat_at_millis;
    return Math.floor(this.fleet.wallMs() - this.liveness.silentMs(node, this.#clocks.nowMs()));
  }

  async #receive(beat: Heartbeat): Promise<HeartbeatAnswer> {
    this.#lifecycleOf(beat);
    const { liveness } = this;
    const nowMs = this.#clocks.nowMs();
    if (liveness.hear(beat, beat.suspects, nowMs)) this.suspected?.();
    if (liveness.health.hear(beat, beat.health, nowMs)) this.suspected?.();
    liveness.judge(this.#store.state.nodes.values(), nowMs);
    const leadership = this.#leadership;
    await this.#store.barrier();
    const lifecycle = this.#lifecycleOf(beat);
    // Fail if leadership changed meanwhile: the new leader has not seen this heartbeat, and may
    // already be expiring the broker.
    if (this.#store.reign !== leadership) throw new StoreUnavailable("the leader has changed");
    const answer = { node_id: beat.node_id, lifecycle, ...this.terms };
    const clock = beat.health?.clock;
    if (clock === undefined) return answer;
    const majority = liveness.health.majority(this.#store.state.nodes.values(), nowMs);
    const clock_offset_ms = majority && Math.round(clock.wall_millis - nowMs - majority.baseMs);
    return { ...answer, clock_offset_ms, clock_brokers: majority?.brokers ?? 0 };
  }

  #lifecycleOf({ node_id, incarnation }: Heartbeat): Lifecycle {
    const node = this.#store.state.nodes.get(node_id);
    if (node === undefined) throw new CommandRefused("not_found", `there is no node ${node_id}`);
    const { incarnation: known, lifecycle } = node.status;
    if (incarnation >= known) return lifecycle;
    throw new CommandRefused(
      "conflict",
      `node ${node_id} has registered again with a newer incarnation`,
    );
  }
}
