// Operator routes for brokers (spec/controlplane.md §7.4, §7.5). Brokers themselves use
// `membership_routes.ts`.

import { machineOf } from "@felix/service";
import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { offeredCommand } from "@felix/wire/internal";
import type { HeardNode } from "../../leader/fleet_view.ts";
import type { Node } from "../../model/records.ts";
import { CommandRefused } from "../../state/command_refused.ts";
import { isServing } from "../../state/commands/node_commands.ts";
import { bridgesOf } from "../../state/commands/setting_commands.ts";
import { drainMark, isBeingRemoved, isDrained } from "../../state/machine_marks.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { ApiError, found } from "../errors.ts";
import { overCluster, overNode, overWorkerOrCluster } from "../guards.ts";
import { LifecycleName, NodeBody, NodePatchBody, NodeViewBody } from "../../model/node_schemas.ts";
import { conditionOf } from "../node_view.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import { json, routesOf } from "../route.ts";
import type { Read } from "../route.ts";

const ONE = "/v1/nodes/{node}";
const REGISTERED = ["zone", "advertise_addr", "client_addr", "kafka_addr"] as const;

const Label = z.string().regex(/^[^=]+=/, "a label filter must be `name=value`");

const NodeQuery = PageQuery.extend({
  lifecycle: z.string().toLowerCase().pipe(LifecycleName).optional(),
  region: z.string().optional(),
  label: z.union([Label, z.array(Label)]).optional()
    .openapi({ description: "`name=value`; may be repeated; a node must match all" }),
});

const LifeQuery = z.object({
  incarnation: z.string().regex(/^\d{1,15}$/).transform(Number).optional().openapi({
    type: "integer",
    description: "Apply only if the node still has this incarnation; such a drain ends with it",
  }),
});

/** A last resort is `live` for placement, but is listed as `draining` until it is activated. */
function listed({ store }: ApiContext, node: Node): Node {
  if (node.status.lifecycle !== "live" || !isDrained(store.state, node.node_id)) return node;
  return { ...node, status: { ...node.status, lifecycle: "draining" } };
}

function viewOf(context: ApiContext, node: Node, heard: HeardNode | undefined) {
  const { nowMs, heartbeats, store, policy } = context;
  const expiryTimeoutMs = heartbeats.terms.expiry_timeout_ms;
  const now = nowMs();
  const lastHeardMs = heard === undefined
    ? heartbeats.lastHeardMs(node)
    : Math.floor(now - heard.silentMs);
  const clock = { nowMs: now, lastHeardMs, expiryTimeoutMs };
  // Cap the heartbeat time: it comes from the leader, whose clock may be ahead of this member's.
  const last_heartbeat_at_millis = Math.min(clock.lastHeardMs, clock.nowMs);
  const shown = { ...node, status: { ...node.status, last_heartbeat_at_millis } };
  const health = heard?.health === undefined ? {} : { health: heard.health };
  const bridged_from = bridgesOf(store.state, policy.bridges)
    .filter(({ destination }) => destination === node.spec.region).map(({ source }) => source);
  const placement = conditionOf(node, clock, heard?.health);
  return { node: shown, placement, bridged_from, ...health };
}

/** Refuses a PATCH body that would change what only the broker's own registration sets. */
async function checkRegistered(
  { store }: ApiContext,
  nodeId: string,
  body: Readonly<Record<string, unknown>>,
): Promise<void> {
  const named = REGISTERED.filter((name) => (body[name] ?? null) !== null);
  if (named.length === 0) return;
  await store.barrier();
  const { spec } = found(store.state.nodes.get(nodeId), `node ${nodeId}`);
  const changed = named.find((name) => body[name] !== spec[name]);
  if (changed === undefined) return;
  const message = `${changed} is set by the broker: change its settings and restart it`;
  throw new ApiError(409, "conflict", message);
}

/** If `machine` is a machine's id, starts or cancels the drain of its additional workers. */
async function switchWorkers(
  { store }: ApiContext,
  machine: string,
  lifecycle: Node["status"]["lifecycle"] | undefined,
): Promise<void> {
  if (lifecycle !== "live" && lifecycle !== "draining") return;
  const workers = [...store.state.nodes.values()].filter((node) =>
    node.node_id !== machine && machineOf(node.node_id) === machine && isServing(node)
  );
  await Promise.all(
    workers.map(({ node_id }) =>
      store.write({ op: "set_node_lifecycle", node_id, lifecycle }).catch((error) => {
        // Ignore a refusal: the worker has stopped in the meantime.
        if (!(error instanceof CommandRefused)) throw error;
      })
    ),
  );
}

/** Makes a drain outlast restarts. A removal stays one. */
async function recordDrain({ store }: ApiContext, id: string): Promise<void> {
  await store.barrier();
  if (!isBeingRemoved(store.state, id)) await store.write(drainMark(id, true));
}

/** Lets a serving broker and its machine's workers stay live from now on. */
async function forgetDrain({ store }: ApiContext, id: string): Promise<void> {
  await store.barrier();
  if (!isServing(found(store.state.nodes.get(id), `node ${id}`))) return;
  const machine = machineOf(id);
  if (machine !== id && isDrained(store.state, machine)) {
    const command = offeredCommand(["node", "activate", machine]);
    throw new ApiError(409, "conflict", `its machine is drained: ${command}`);
  }
  for (const { node_id } of [...store.state.nodes.values()]) {
    const isMeant = node_id === id || machineOf(node_id) === id;
    if (isMeant && isDrained(store.state, node_id)) await store.write(drainMark(node_id, false));
  }
}

export function addNodeRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, heartbeats } = context;
  const route = routesOf(app, context, "Nodes");
  route("GET /v1/nodes", {
    summary: "List nodes",
    guard: overCluster("node.view"),
    query: NodeQuery,
    answers: { 200: json(pageOf(NodeViewBody), "Nodes by id") },
  }, ({ query }) => {
    const rows = store.state.nodes.under([], afterOf(query))
      .map((node) => listed(context, node))
      .filter((node) => isMeant(node, query));
    const { items, ...next } = pageFrom(rows, query, ({ node_id }) => node_id);
    const heardOf = heartbeats.fleet.reader();
    return { items: items.map((node) => viewOf(context, node, heardOf(node))), ...next };
  });
  route(`GET ${ONE}`, {
    summary: "Show a node",
    guard: overCluster("node.view"),
    answers: { 200: json(NodeViewBody, "The node") },
  }, ({ path: { node: id } }) => {
    const node = found(store.state.nodes.get(id), `node ${id}`);
    return viewOf(context, listed(context, node), heartbeats.fleet.reader()(node));
  });
  route(`PATCH ${ONE}`, {
    summary: "Change a node's location, labels or capacity, or start or cancel its drain",
    guard: overNode("node.manage"),
    audit: "node.patch",
    body: NodePatchBody,
    answers: { 200: json(NodeBody, "The node") },
  }, async ({ path: { node: node_id }, body: { lifecycle, ...patch }, request }) => {
    const asked = await request.req.json<object>().catch(() => ({}));
    await checkRegistered(context, node_id, { ...asked });
    if (lifecycle === "live") await forgetDrain(context, node_id);
    const life = lifecycle === undefined ? {} : { lifecycle };
    const node = await store.write({ op: "patch_node", node_id, patch, ...life }) as Node;
    await switchWorkers(context, node_id, lifecycle);
    if (lifecycle === "draining") await recordDrain(context, node_id);
    return listed(context, node);
  });
  route(`DELETE ${ONE}`, {
    summary: "Delete a node that has no shards and is not serving",
    guard: overWorkerOrCluster("node.manage"),
    audit: "node.delete",
  }, async ({ path: { node: node_id } }) => {
    await store.write({ op: "delete_node", node_id });
    if (isDrained(store.state, node_id)) await store.write(drainMark(node_id, false));
  });
  const moveTo = (lifecycle: "draining" | "left", name: "drain" | "deregister", summary: string) =>
    route(
      `POST ${ONE}/${name}`,
      {
        summary,
        guard: overNode("node.manage"),
        audit: `node.${name}`,
        query: LifeQuery,
        answers: { 200: json(NodeBody, "The node") },
      },
      async ({ path: { node: node_id }, query }) => {
        const node = await store.write({ op: "set_node_lifecycle", node_id, lifecycle, ...query });
        await switchWorkers(context, node_id, lifecycle);
        const outlastsRestart = lifecycle === "draining" && query.incarnation === undefined;
        if (outlastsRestart) await recordDrain(context, node_id);
        return node as Node;
      },
    );
  moveTo("draining", "drain", "Drain a node");
  moveTo("left", "deregister", "Remove a node from the cluster");
}

function isMeant({ spec, status }: Node, query: Read<typeof NodeQuery>): boolean {
  const { lifecycle = status.lifecycle, region = spec.region, label = [] } = query;
  const labels = Object.entries(spec.labels).map(([name, value]) => `${name}=${value}`);
  return status.lifecycle === lifecycle && spec.region === region &&
    [label].flat().every((each) => labels.includes(each));
}
