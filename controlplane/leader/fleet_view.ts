// Each instance's cache of leader-only data: broker health, heartbeat ages and the cluster's time
// (spec/controlplane.md §7.8). It is refreshed in the background, so requests never wait for a
// leader, and ages by the monotonic clock, so a wrong wall clock has no effect.

import type { NodeHealth } from "../model/node_schemas.ts";
import type { Node } from "../model/records.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { CLOCK_TOLERANCE_MS } from "./fleet_health.ts";
import type { LeaderRequests } from "./leader_requests.ts";
import type { Clocks, NodeLiveness } from "./node_liveness.ts";

/** Maximum age of the leader's data; older data is not shown in listings. */
const MAX_AGE_MS = 10_000;
/** Leader responses slower than this are not used to compare clocks: the delay would skew it. */
const MAX_ROUND_TRIP_MS = 1500;

/** What the control plane's leader knows about one broker. */
export interface HeardNode {
  readonly incarnation: number;
  /** Milliseconds since its last heartbeat. */
  readonly silentMs: number;
  readonly health: NodeHealth | undefined;
}

interface Snapshot {
  readonly nodes: readonly (readonly [string, HeardNode])[];
  /** The cluster's wall time; `null` unless a majority of at least two brokers agrees. */
  readonly wallMs: number | null;
}

/** One instance's cached view of the brokers. */
export class FleetView {
  /** How far this machine's wall clock is ahead of the cluster's; 0 if within the tolerance. */
  clockOffsetMs = 0;
  /** Called when this machine's wall clock is found to be wrong, or to be correct again. */
  onClockChange: ((offsetMs: number) => void) | null = null;
  readonly #store: MetadataStore;
  readonly #liveness: () => NodeLiveness;
  readonly #clocks: Clocks;
  readonly #ask: (question: null) => Promise<Snapshot>;
  #nodes: ReadonlyMap<string, HeardNode> = new Map();
  #fetchedMs = -Infinity;
  /** The cluster's time minus the monotonic time; `null`: it is not known yet. */
  #baseMs: number | null = null;
  #comparedMs = -Infinity;

  constructor(
    store: MetadataStore,
    desk: LeaderRequests,
    liveness: () => NodeLiveness,
    clocks: Clocks,
  ) {
    this.#store = store;
    this.#liveness = liveness;
    this.#clocks = clocks;
    this.#ask = desk.add("fleet_view", () => Promise.resolve(this.#snapshot()));
  }

  /** The local wall clock, or the cluster's time while the local clock is wrong. */
  wallMs(): number {
    const wallMs = this.#clocks.wallMs();
    const nowMs = this.#clocks.nowMs();
    const offsetMs = this.#baseMs === null ? 0 : wallMs - nowMs - this.#baseMs;
    if (Math.abs(offsetMs) <= CLOCK_TOLERANCE_MS) return wallMs;
    // Correct a forward clock jump at once, or it would expire all tokens until the next refresh.
    const isNewStep = offsetMs > 0 && nowMs - this.#comparedMs <= MAX_AGE_MS;
    return isNewStep || this.clockOffsetMs !== 0 ? Math.floor(wallMs - offsetMs) : wallMs;
  }

  /** Returns a lookup of the leader's data on a broker; it yields `undefined` if that is stale. */
  reader(): (node: Node) => HeardNode | undefined {
    const { leads } = this.#store;
    const nodes = leads ? new Map(this.#snapshot().nodes) : this.#nodes;
    const ageMs = leads ? 0 : this.#clocks.nowMs() - this.#fetchedMs;
    return ({ node_id, status }) => {
      const heard = nodes.get(node_id);
      if (ageMs > MAX_AGE_MS || heard === undefined) return undefined;
      // The broker registered again since the leader's data was fetched: count that as a heartbeat.
      return heard.incarnation < status.incarnation
        ? { incarnation: status.incarnation, silentMs: ageMs, health: undefined }
        : { ...heard, silentMs: heard.silentMs + ageMs };
    };
  }

  /** Fetches the leader's data; without a leader that supports this, the cached data ages. */
  async refresh(): Promise<void> {
    const { nowMs, wallMs } = this.#clocks;
    const askedMs = nowMs();
    try {
      const snapshot = this.#store.leads ? this.#snapshot() : await this.#ask(null);
      this.#nodes = new Map(snapshot.nodes);
      this.#fetchedMs = nowMs();
      if (snapshot.wallMs !== null && nowMs() - askedMs <= MAX_ROUND_TRIP_MS) {
        this.#comparedMs = nowMs();
        this.#baseMs = snapshot.wallMs - this.#comparedMs;
        return this.#setOffset(wallMs() - snapshot.wallMs);
      }
    } catch (error) {
      if (!(error instanceof StoreUnavailable)) throw error;
    }
    // The time on which most brokers agree is unavailable. If this member's wall clock was found
    // wrong earlier, recheck it against the last agreed time, advanced by the monotonic clock.
    if (this.clockOffsetMs !== 0) this.#setOffset(wallMs() - nowMs() - this.#baseMs!);
  }

  #setOffset(offsetMs: number): void {
    const wasRight = this.clockOffsetMs === 0;
    const isRight = Math.abs(offsetMs) <= CLOCK_TOLERANCE_MS;
    this.clockOffsetMs = isRight ? 0 : Math.round(offsetMs);
    if (isRight !== wasRight) this.onClockChange?.(this.clockOffsetMs);
  }

  #snapshot(): Snapshot {
    const liveness = this.#liveness();
    const nowMs = this.#clocks.nowMs();
    const nodes = [...this.#store.state.nodes.values()];
    const majority = liveness.health.majority(nodes, nowMs);
    return {
      nodes: nodes.map((node) => [node.node_id, {
        incarnation: node.status.incarnation,
        silentMs: liveness.silentMs(node, nowMs),
        health: liveness.health.shown(node, majority),
      }]),
      // Require two agreeing brokers, so that one broker cannot shift the clock that expires
      // tokens.
      wallMs: majority !== null && majority.brokers > 1 ? majority.baseMs + nowMs : null,
    };
  }
}
