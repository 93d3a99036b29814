// Fleet feature routes (spec/controlplane.md §7.6). A feature can be enabled once every serving
// node supports it, and stays enabled permanently.

import { REPLICATION_FEATURES, STANDARD_FEATURES } from "@felix/service/internal";
import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { CommandRefused } from "../../state/command_refused.ts";
import type { Metadata } from "../../state/metadata.ts";
import { isServing, supportedFeatures } from "../../state/commands/node_commands.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { overCluster } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const Features = z.object({
  supported: z.array(z.string()),
  enabled: z.array(z.string()),
  serving_nodes: z.number().int(),
}).openapi("FleetFeatures");

const Finalized = z.object({
  feature: z.string(),
  dry_run: z.boolean(),
  enabled: z.boolean(),
  would_enable: z.boolean(),
  lacking: z.array(z.string()),
  serving_nodes: z.number().int(),
}).openapi("FinalizedFeature");

const AllFinalized = z.object({
  features: z.array(z.string()),
  dry_run: z.boolean(),
}).openapi("FinalizedFeatures");

const DryRun = z.object({ dry_run: z.enum(["true", "false"]).default("false") });

export function addFleetRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store } = context;
  const route = routesOf(app, context, "Fleet");
  route("GET /v1/fleet/features", {
    summary: "List the supported and the enabled features",
    guard: overCluster("node.view"),
    answers: { 200: json(Features, "Names, sorted") },
  }, () => {
    const { state } = store;
    const enabled = [...state.features.entries()].map(([name]) => name);
    const serving_nodes = [...state.nodes.values()].filter(isServing).length;
    return { supported: supportedFeatures(state), enabled, serving_nodes };
  });
  route("POST /v1/fleet/features/{feature}/finalize", {
    summary: "Enable a feature permanently",
    guard: overCluster("node.manage"),
    audit: "fleet.finalize",
    query: DryRun,
    answers: { 200: json(Finalized, "Whether the feature is enabled, or would be in a dry run") },
  }, async ({ path: { feature }, query }) => {
    const dry_run = query.dry_run === "true";
    if (!dry_run) await store.write({ op: "finalize_fleet_feature", feature });
    return { feature, dry_run, ...conditionOf(store.state, feature) };
  });
  route("POST /v1/fleet/features/finalize", {
    summary: "Enable permanently all features that a new cluster enables",
    guard: overCluster("node.manage"),
    audit: "fleet.finalize",
    query: DryRun,
    answers: { 200: json(AllFinalized, "The features that were off") },
  }, async ({ query }) => {
    const dry_run = query.dry_run === "true";
    const features = STANDARD_FEATURES.filter((name) => !store.state.features.has(name));
    for (const feature of features) {
      const { would_enable, lacking } = conditionOf(store.state, feature);
      if (would_enable) continue;
      const why = lacking.length > 0 ? remedyOf(feature, lacking) : "no broker is serving";
      throw new CommandRefused("conflict", `no feature was enabled, because of ${feature}: ${why}`);
    }
    for (const feature of dry_run ? [] : features) {
      await store.write({ op: "finalize_fleet_feature", feature });
    }
    return { features, dry_run };
  });
}

/** What the operator can do about the brokers that lack a feature. */
function remedyOf(feature: string, lacking: readonly string[]): string {
  const brokers = lacking.join(", ");
  if (!REPLICATION_FEATURES.includes(feature)) return `first upgrade ${brokers}`;
  return `first give ${brokers} an internal certificate and a data directory, or finalize the ` +
    "other features by name";
}

function conditionOf(state: Metadata, feature: string) {
  const serving = [...state.nodes.values()].filter(isServing);
  const lacking = serving.filter(({ status }) => !status.features?.includes(feature))
    .map(({ node_id }) => node_id);
  const enabled = state.features.has(feature);
  const would_enable = !enabled && serving.length > 0 && lacking.length === 0;
  return { enabled, would_enable, lacking, serving_nodes: serving.length };
}
