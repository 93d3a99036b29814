// Routes that remove a machine's replicas and its Raft vote (spec/controlplane.md §7.7). Rule: both
// removals are idempotent. Listing the removed members needs no token, because the servers that
// read the list have none.

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { ShardKeyBody } from "../../model/feed_schemas.ts";
import { isBeingRemoved, isDrained, removalMark } from "../../state/machine_marks.ts";
import { removedMembers } from "../../state/removed_members.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { found } from "../errors.ts";
import { overCluster } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const DryRun = z.object({
  dry_run: z.enum(["true", "false"]).default("false").openapi({ description: "Change nothing" }),
});

const Group = z.object({
  cluster_id: z.string().nullable().openapi({ description: "Changes when it is recovered" }),
  removed: z.array(z.number().int()).openapi({ description: "Ids that may not join again" }),
}).openapi("ControlPlaneGroup");

const Eviction = z.object({
  remaining: z.number().int().openapi({ description: "Shards on the node before this call" }),
  shards: z.array(ShardKeyBody.extend({ reason: z.string(), remedy: z.string().optional() }))
    .openapi({ description: "Up to 100 of them; first those that need an operator" }),
}).openapi("Eviction");

export function addMemberRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, operators, removeMember } = context;
  const route = routesOf(app, context, "System");
  route("GET /v1/system/members", {
    summary: "Show the id of the Raft group and the members that were removed from it",
    answers: { 200: json(Group, "As this member knows it") },
    refusals: {},
  }, () => {
    // A server shuts down on seeing its id in `removed`, so omit ids still in the Raft group.
    const { voters = [], learners = [] } = store.consensus ?? {};
    const present = [...voters, ...learners].map(({ id }) => id);
    const removed = removedMembers(store.state).filter((id) => !present.includes(id));
    return { cluster_id: store.clusterId ?? null, removed };
  });
  route("DELETE /v1/system/members/{member}", {
    summary: "Remove a member from the Raft group permanently",
    guard: overCluster("node.manage"),
    audit: "member.remove",
    path: z.object({ member: z.string().regex(/^[1-9]\d{0,8}$/) }),
    query: DryRun,
  }, async ({ path: { member }, query }) => {
    await removeMember({ id: Number(member), isDryRun: query.dry_run === "true" });
  });
  routesOf(app, context, "Placement")("POST /v1/nodes/{node}/evict", {
    summary: "Drop a draining or stopped node from the replica sets that can do without it",
    guard: overCluster("node.manage"),
    audit: "node.evict",
    query: DryRun,
    answers: { 200: json(Eviction, "Repeat the request until no shard remains") },
  }, async ({ path: { node }, query }) => {
    await store.barrier();
    found(store.state.nodes.get(node), `node ${node}`);
    const isDryRun = query.dry_run === "true";
    const beginsRemoval = isDrained(store.state, node) && !isBeingRemoved(store.state, node);
    if (beginsRemoval && !isDryRun) await store.write(removalMark(node));
    return await operators.evict({ node, isDryRun });
  });
}
