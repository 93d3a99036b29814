// Cluster problems, for the CLI and the console (spec/controlplane.md §7.9).

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { overCluster } from "../guards.ts";
import { json, routesOf } from "../route.ts";

const Finding = z.object({
  code: z.string().openapi({ description: "Stable; later releases add codes" }),
  severity: z.enum(["critical", "warning", "notice"]),
  problem: z.string(),
  advice: z.string(),
  command: z.string().optional(),
  node_id: z.string().optional(),
  host: z.string().optional(),
}).openapi("Finding");

export function addStatusRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  routesOf(app, context, "Fleet")("GET /v1/fleet/findings", {
    summary: "List what is wrong with the cluster, and what to do about it",
    guard: overCluster("node.view"),
    answers: { 200: json(z.object({ items: z.array(Finding) }), "The most urgent first") },
  }, async () => ({ items: await context.status.findings(null) }));
}
