// When each broker was last heard of, as the leading instance knows it (spec/controlplane.md §7.2,
// §7.3, §10). Rules: it is soft: a new leader begins to judge when it begins to lead, so no change
// of leaders, outage or step of a clock ends a broker early; time is monotonic.

import type { Node } from "../model/records.ts";
import type { NodeIncarnation } from "../state/command.ts";
import { FleetHealth } from "./fleet_health.ts";

/** How long brokers may be silent (spec/controlplane.md §10). */
export interface LivenessSettings {
  readonly heartbeatIntervalMs: number;
  readonly expiryTimeoutMs: number;
  /** Time beyond the expiry until a broker's shards may be given away. */
  readonly regrantMarginMs: number;
}

/** Clocks in milliseconds. */
export interface Clocks {
  /** Monotonic. */
  readonly nowMs: () => number;
  /** Since 1970. */
  readonly wallMs: () => number;
}

interface Heard {
  readonly incarnation: number;
  atMs: number;
  /** Brokers that it cannot reach. */
  suspects: readonly string[];
}

/** What one leader has heard. */
export class NodeLiveness {
  /** What the heartbeats have reported. */
  readonly health: FleetHealth;
  readonly #settings: LivenessSettings;
  readonly #heard = new Map<string, Heard>();

  /** Nothing heard yet. */
  constructor(settings: LivenessSettings) {
    this.#settings = settings;
    this.health = new FleetHealth(settings.expiryTimeoutMs);
  }

  /** A broker was heard at `nowMs`; whether it names somebody whom it did not name before. */
  hear(beat: NodeIncarnation, suspects: readonly string[], nowMs: number): boolean {
    const { incarnation } = beat;
    const before = this.#heard.get(beat.node_id)?.suspects ?? [];
    this.#heard.set(beat.node_id, { incarnation, atMs: nowMs, suspects });
    return suspects.some((id) => !before.includes(id));
  }

  /** Milliseconds since a broker was heard, or since this leader began to listen for it. */
  silentMs(node: Node, nowMs: number): number {
    const { node_id, status: { incarnation } } = node;
    const heard = this.#heard.get(node_id);
    if (heard?.incarnation === incarnation) return nowMs - heard.atMs;
    this.#heard.set(node_id, { incarnation, atMs: nowMs, suspects: [] });
    return 0;
  }

  /** This instance stood still for `deafMs` up to `nowMs`: that is nobody's silence. */
  excuse(deafMs: number, nowMs: number): void {
    for (const heard of this.#heard.values()) {
      heard.atMs = Math.min(nowMs, heard.atMs + deafMs);
      heard.suspects = [];
    }
  }

  /** Whom each broker cannot reach; its word counts for two heartbeats. */
  suspects(nodes: Iterable<Node>, nowMs: number): Record<string, readonly string[]> {
    const fresh = [...nodes].filter((node) =>
      this.silentMs(node, nowMs) <= 2 * this.#settings.heartbeatIntervalMs
    );
    return Object.fromEntries(
      fresh.map(({ node_id }) => [node_id, this.#heard.get(node_id)!.suspects]),
    );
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
