// The control plane's real state machine and placement planner, without Raft. It is one instance
// that never fails, but brokers can be partitioned from it.

import {
  type Command,
  decodeAnswer,
  DEFAULT_PLACEMENT_POLICY,
  encodeCommand,
  type JoinPosition,
  MetadataMachine,
  type PlacementInput,
  plan,
  type ReplicaReport,
  type ShardAssignment,
  type ShardKey,
  trackJoins,
} from "@felix/controlplane/metadata";

export const SHARD: ShardKey = {
  tenant_id: "t1",
  namespace: "ns",
  stream: "ledger",
  shard: 0,
  kind: "stream",
};

const EXPIRY_MS = 400;
const MARGIN_MS = 100;

export class ControlPlane {
  readonly #machine = new MetadataMachine();
  readonly #heardMs = new Map<string, number>();
  #joins: ReadonlyMap<string, JoinPosition> = new Map();
  #index = 0;

  constructor(readonly nowMs: () => number, copies: number) {
    this.#run({
      op: "create_tenant",
      tenant: { tenant_id: "t1", display_name: "" },
      signing_key: { kid: "k", private_key: "", public_key: "" },
    });
    this.#run({
      op: "create_namespace",
      namespace: { tenant_id: "t1", namespace: "ns", display_name: "" },
    });
    const ledger = {
      tenant_id: "t1",
      namespace: "ns",
      stream: "ledger",
      kind: "Stream",
      shards: 1,
      replication_factor: copies,
      retention: { max_age_seconds: null, max_size_bytes: null },
      consistency: "Quorum",
      delivery: "AtLeastOnce",
      durable: true,
    } as const;
    this.#run({ op: "create_resources", streams: [ledger], caches: [] });
  }

  /** The shard's assignment; `null` before its first placement. */
  get assignment(): ShardAssignment | null {
    return [...this.#machine.state.assignments.values()][0] ?? null;
  }

  /** Whether the leader reported that a majority has its log up to where its generation began. */
  get isSettled(): boolean {
    const [report] = this.#machine.state.reports.values();
    const generation = this.assignment?.generation;
    return report?.generation === generation && report?.settled === true;
  }

  /** Changes the replication factor. */
  setCopies(replication_factor: number): void {
    const key = { tenant_id: "t1", namespace: "ns", stream: "ledger" };
    this.#run({ op: "patch_stream", key, patch: { replication_factor } });
  }

  /** Registers a broker; returns whether it was accepted. */
  register(node_id: string, store_id: string): boolean {
    const answer = this.#run({
      op: "register_node",
      node_id,
      features: [],
      store_id,
      spec: {
        advertise_addr: `${node_id}:5001`,
        region: "local",
        labels: {},
        capacity: { max_shards: null, weight: 1 },
      },
    });
    if (!("ok" in answer)) return false;
    this.#heardMs.set(node_id, this.nowMs());
    return true;
  }

  /**
   * Records a heartbeat. Returns false if the broker must register, as with a new data directory.
   */
  heartbeat(node_id: string, store_id: string): boolean {
    const status = this.#machine.state.nodes.get(node_id)?.status;
    if (status?.store_id !== store_id) return false;
    this.#heardMs.set(node_id, this.nowMs());
    return status.lifecycle === "live";
  }

  /** Accepts a leader's report on its followers. */
  report(node_id: string, report: Omit<ReplicaReport, "reported_at_millis">): void {
    this.#run({ op: "record_replica_reports", node_id, reports: [report] });
  }

  /** Runs one placement pass: expires silent brokers, then plans and stores assignments. */
  pass(): void {
    const { state } = this.#machine;
    const silent = [...state.nodes.values()].filter(({ node_id, status }) =>
      status.lifecycle === "live" && this.#silentMs(node_id) > EXPIRY_MS + MARGIN_MS
    );
    if (silent.length > 0) {
      const nodes = silent.map(({ node_id, status: { incarnation } }) => ({
        node_id,
        incarnation,
      }));
      this.#run({ op: "expire_nodes", nodes });
    }
    const input = this.#input();
    this.#joins = trackJoins(this.#joins, input);
    const writes = plan(input).flatMap(({ assignment, expected_generation }) => {
      if (assignment === undefined) return [];
      const { generation: _, ...wanted } = assignment;
      return [{ assignment: wanted, expected_generation }];
    });
    const fence = state.placement.token;
    if (writes.length > 0) this.#run({ op: "put_shard_assignments", writes, fence });
  }

  #silentMs(node_id: string): number {
    return this.nowMs() - (this.#heardMs.get(node_id) ?? 0);
  }

  #input(): PlacementInput {
    const { state } = this.#machine;
    const nowMillis = 1e9 + Math.floor(this.nowMs());
    return {
      streams: [...state.streams.values()],
      caches: [],
      nodes: [...state.nodes.values()].map((node) => {
        const last_heartbeat_at_millis = nowMillis - this.#silentMs(node.node_id);
        return { ...node, status: { ...node.status, last_heartbeat_at_millis } };
      }),
      assignments: [...state.assignments.values()],
      reports: [...state.reports.values()],
      policy: {
        ...DEFAULT_PLACEMENT_POLICY,
        heartbeatIntervalMs: 100,
        expiryTimeoutMs: EXPIRY_MS,
        regrantMarginMs: MARGIN_MS,
        restoreAfterMs: 3000,
        restoreStallMs: 4000,
        moveTimeoutMs: 20_000,
      },
      paused: false,
      nowMillis,
      suspects: {},
      joinPositions: this.#joins,
    };
  }

  #run(command: Command): { readonly ok: unknown } | { readonly err: unknown } {
    const context = { index: ++this.#index, nowMs: 1e9 + Math.floor(this.nowMs()), level: 2 };
    return decodeAnswer(this.#machine.apply(encodeCommand(command), context));
  }
}
