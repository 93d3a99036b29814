// Cluster-wide settings and region bridges (spec/controlplane.md §9.10). Values are checked here;
// the state machine stores what it is given.

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { POLICY_SETTINGS } from "../../leader/stored_policy.ts";
import { bridgesOf, storedNumber } from "../../state/commands/setting_commands.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { ApiError, found } from "../errors.ts";
import { overCluster } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const Value = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
const Setting = z.object({
  name: z.string(),
  value: Value,
  stored: z.boolean().openapi({ description: "False: the value is this member's configuration" }),
}).openapi("ClusterSetting");

const Region = z.string().trim().min(1).max(253).regex(/^[^,>]+$/, "a region has no ',' or '>'");
const Bridge = z.object({ source: Region, destination: Region });

export function addSettingRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, policy, defaultReplicationFactor } = context;
  const route = routesOf(app, context, "Settings");
  const configured = new Map([
    ["default_replication_factor", defaultReplicationFactor],
    ...Object.entries(POLICY_SETTINGS).map(([name, member]) => [name, policy[member]] as const),
  ]);
  const settingOf = (name: string) => {
    const known = [...configured.keys()].join(", ");
    const initial = found(configured.get(name), `setting ${name}; the settings are ${known}`);
    const stored = storedNumber(store.state, name);
    return { name, value: stored ?? initial, stored: stored !== undefined };
  };
  route("GET /v1/settings", {
    summary: "List the cluster-wide settings",
    guard: overCluster("node.view"),
    answers: { 200: json(z.object({ items: z.array(Setting) }), "Settings by name") },
  }, () => ({ items: [...configured.keys()].map(settingOf) }));
  route("PATCH /v1/settings/{setting}", {
    summary: "Store a setting for all members, or with null return to their configuration",
    guard: overCluster("node.manage"),
    audit: "setting.patch",
    body: z.object({ value: Value.nullable() }),
    answers: { 200: json(Setting, "The setting") },
  }, async ({ path: { setting }, body: { value } }) => {
    const { name } = settingOf(setting);
    if (name === "default_replication_factor" && value !== null && (value < 1 || value > 9)) {
      throw new ApiError(400, "validation_error", `${name} is 1 to 9`);
    }
    await store.write({ op: "set_cluster_setting", name, value });
    return { name, value: value ?? configured.get(name)!, stored: value !== null };
  });
  const initial = policy.bridges;
  route("GET /v1/bridges", {
    summary: "List the bridges between regions",
    guard: overCluster("node.view"),
    answers: { 200: json(z.object({ items: z.array(Bridge) }), "Bridges, oldest first") },
  }, () => ({ items: bridgesOf(store.state, initial) }));
  route("POST /v1/bridges", {
    summary: "Let streams of one region be placed on brokers of another",
    guard: overCluster("node.manage"),
    audit: "bridge.add",
    body: Bridge,
  }, async ({ body: bridge }) => {
    if (bridge.source === bridge.destination) {
      throw new ApiError(400, "validation_error", "a bridge connects two different regions");
    }
    await store.write({ op: "set_region_bridge", bridge, exists: true, initial });
  });
  route("DELETE /v1/bridges/{source}/{destination}", {
    summary: "Remove a bridge; shards that used it move back",
    guard: overCluster("node.manage"),
    audit: "bridge.remove",
  }, async ({ path: bridge }) => {
    await store.write({ op: "set_region_bridge", bridge, exists: false, initial });
  });
}
