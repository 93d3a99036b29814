// The leader's record of each broker's last heartbeat (spec/controlplane.md §7.2, §7.3, §10). It is
// in memory, uses monotonic time and restarts with each new leader, so an election, outage or clock
// step never expires a broker early.

import type { Node } from "../model/records.ts";
import type { NodeIncarnation } from "../state/command.ts";
import { FleetHealth } from "./fleet_health.ts";

/** How long brokers may be silent (spec/controlplane.md §10). */
export interface LivenessSettings {
  readonly heartbeatIntervalMs: number;
  readonly expiryTimeoutMs: number;
  /** Extra wait after expiry before a broker's shards may be reassigned. */
  readonly regrantMarginMs: number;
}

/** Clocks in milliseconds. */
export interface Clocks {
  /** Monotonic time, in milliseconds. */
  readonly nowMs: () => number;
  /** Unix time. */
  readonly wallMs: () => number;
}

/** The sender of a heartbeat, and the peers that have responded to it. */
export interface Contacts extends NodeIncarnation {
  /** The newest incarnation of each such peer; absent if the broker does not report them. */
  readonly reached?: Readonly<Record<string, number>> | undefined;
}

interface Heard {
  readonly incarnation: number;
  readonly reached: Contacts["reached"];
  atMs: number;
  /** Peers that the broker cannot reach. */
  suspects: readonly string[];
}

/** Heartbeats received during one leadership. */
export class NodeLiveness {
  /** Health reports from the heartbeats. */
  readonly health: FleetHealth;
  readonly #settings: LivenessSettings;
  readonly #heard = new Map<string, Heard>();

  constructor(settings: LivenessSettings) {
    this.#settings = settings;
    this.health = new FleetHealth(settings.expiryTimeoutMs);
  }

  /** Records a heartbeat; returns whether it reports a peer as newly unreachable or reached. */
  hear(beat: Contacts, suspects: readonly string[], nowMs: number): boolean {
    const { incarnation, reached } = beat;
    const before = this.#heard.get(beat.node_id);
    this.#heard.set(beat.node_id, { incarnation, atMs: nowMs, suspects, reached });
    return suspects.some((id) => !before?.suspects.includes(id)) ||
      Object.entries(reached ?? {}).some(([id, newest]) => newest !== before?.reached?.[id]);
  }

  /** Milliseconds since the last heartbeat, or since this leader began tracking the broker. */
  silentMs(node: Node, nowMs: number): number {
    const { node_id, status: { incarnation } } = node;
    const heard = this.#heard.get(node_id);
    if (heard?.incarnation === incarnation) return nowMs - heard.atMs;
    this.#heard.set(node_id, { incarnation, atMs: nowMs, suspects: [], reached: {} });
    return 0;
  }

  /**
   * Subtracts `deafMs`, for which this instance was stalled, from every broker's silence, and
   * forgets their reports of unreachable peers.
   */
  excuse(deafMs: number, nowMs: number): void {
    for (const heard of this.#heard.values()) {
      heard.atMs = Math.min(nowMs, heard.atMs + deafMs);
      heard.suspects = [];
    }
  }

  /** The peers that each broker cannot reach. A report is valid for two heartbeat intervals. */
  suspects(nodes: Iterable<Node>, nowMs: number): Record<string, readonly string[]> {
    const fresh = [...nodes].filter((node) =>
      this.silentMs(node, nowMs) <= 2 * this.#settings.heartbeatIntervalMs
    );
    return Object.fromEntries(
      fresh.map(({ node_id }) => [node_id, this.#heard.get(node_id)!.suspects]),
    );
  }

  /** Updates the judgment of which machines are sick; call it after each heartbeat. */
  judge(nodes: Iterable<Node>, nowMs: number): void {
    const present = [...nodes].filter(({ status }) => status.lifecycle !== "left");
    const byId = new Map(present.map((node) => [node.node_id, node]));
    const lostPeers = new Map<string, string[]>();
    for (const [by, suspects] of Object.entries(this.suspects(present, nowMs))) {
      // A broker that has shut down, or has only just started, is silent for a good reason.
      const hasFailed = (id: string): boolean => {
        const node = byId.get(id);
        return node !== undefined && hasReached(this.#heard.get(by)?.reached ?? {}, node);
      };
      lostPeers.set(by, suspects.filter(hasFailed));
    }
    this.health.compare(present, lostPeers, nowMs);
  }

  /** For each broker, the restarted brokers that it is not known to have reached since. */
  unreached(nodes: readonly Node[]): Map<string, string[]> {
    const restarted = nodes.filter(({ status }) => status.incarnation > 1);
    return new Map([...this.#heard].map(([by, { reached }]) => [
      by,
      restarted.filter((node) => !hasReached(reached, node)).map(({ node_id }) => node_id),
    ]));
  }

  /** The serving brokers among `nodes` that have been silent for too long, in their order. */
  expired(nodes: Iterable<Node>, nowMs: number): NodeIncarnation[] {
    const { expiryTimeoutMs, regrantMarginMs } = this.#settings;
    const gone: NodeIncarnation[] = [];
    for (const node of nodes) {
      const { node_id, status: { lifecycle, incarnation } } = node;
      if (lifecycle !== "live" && lifecycle !== "draining") continue;
      const isGone = this.silentMs(node, nowMs) > expiryTimeoutMs + regrantMarginMs;
      if (isGone) gone.push({ node_id, incarnation });
    }
    return gone;
  }
}

/** Whether a broker has reached the present process of `node`, or does not report such contacts. */
function hasReached(reached: Contacts["reached"], { node_id, status }: Node): boolean {
  return reached === undefined || (reached[node_id] ?? 0) >= status.incarnation;
}
