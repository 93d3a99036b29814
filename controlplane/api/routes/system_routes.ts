// The instance itself and its region (spec/controlplane.md §4, §12; spec/raft.md §11.3).

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { MemberStatus } from "@felix/raft";
import { bridgesOf } from "../../state/commands/setting_commands.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { ErrorBody, found, missing } from "../errors.ts";
import { overCluster } from "../guards.ts";
import { whyNotReady } from "../readiness.ts";
import { json, routesOf } from "../route.ts";

const PROBES = {
  live: "Whether the process answers",
  ready: "Whether this instance is ready",
  health: "The same as `ready`",
};
const Count = z.number().int();

const Info = z.object({
  region_id: z.string(),
  api_version: z.literal("v1"),
  features: z.object({
    durable_storage: z.boolean(),
    tiered_storage: z.boolean(),
    bridges: z.boolean(),
  }),
}).openapi("SystemInfo");

const Health = z.object({ status: z.literal("ok") }).openapi("Health");

const RegionBody = z.object({ region_id: z.string(), display_name: z.string() }).openapi("Region");

const MemberBody = z.object({ id: Count, address: z.string() });

const RaftStatus = z.object({
  id: Count,
  role: z.string(),
  term: Count,
  leader: Count.openapi({ description: "0: no leader is known" }),
  voters: z.array(MemberBody),
  learners: z.array(MemberBody),
  first_index: Count,
  last_index: Count,
  commit: Count,
  applied: Count,
  snapshot_index: Count,
  journal_id: z.string(),
  vote_withheld: z.boolean(),
  level: Count,
  progress: z.record(
    z.string(),
    z.object({ match: Count, state: z.string(), last_response_ms: Count }),
  ).openapi({ description: "On the leader: each follower's progress" }),
}).openapi("RaftStatus");

export function addSystemRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { regionId: region_id, policy, store } = context;
  const route = routesOf(app, context, "System");
  route("GET /v1/system/info", {
    summary: "Show this control plane's details",
    answers: { 200: json(Info, "Its region and capabilities") },
    refusals: {},
  }, () => {
    const bridges = bridgesOf(store.state, policy.bridges).length > 0;
    const durable_storage = store.consensus !== null;
    return {
      region_id,
      api_version: "v1" as const,
      features: { durable_storage, tiered_storage: false, bridges },
    };
  });
  for (const [name, summary] of Object.entries(PROBES)) {
    route(`GET /v1/system/${name}`, {
      summary,
      answers: { 200: json(Health, "Healthy") },
      refusals: { 503: json(ErrorBody, "Not ready; try another instance") },
    }, async () => {
      const fault = name === "live" ? null : await (context.probe?.() ?? whyNotReady(context));
      if (fault !== null) throw fault;
      return { status: "ok" as const };
    });
  }
  route("GET /v1/system/raft", {
    summary: "Show this member's Raft status",
    guard: overCluster("node.view"),
    answers: { 200: json(RaftStatus, "As of now") },
  }, () => {
    if (store.consensus === null) throw missing("consensus: the metadata is in memory");
    return raftStatusOf(store.consensus);
  });
  route("GET /v1/regions", {
    summary: "List the regions that are known",
    answers: { 200: json(z.object({ items: z.array(RegionBody) }), "Regions by id") },
    refusals: {},
  }, () => ({ items: regionsOf(context) }));
  route(
    "GET /v1/regions/{region}",
    {
      summary: "Show a region",
      answers: { 200: json(RegionBody, "The region") },
      refusals: { 404: json(ErrorBody, "Not found") },
    },
    ({ path: { region } }) =>
      found(regionsOf(context).find(({ region_id }) => region_id === region), `region ${region}`),
  );
}

/** Converts the status to the API's snake_case field names. */
function raftStatusOf(status: MemberStatus) {
  const { id, role, term, leader, commit, applied, level } = status;
  return {
    id,
    role,
    term,
    leader,
    voters: status.voters,
    learners: status.learners,
    first_index: status.firstIndex,
    last_index: status.lastIndex,
    commit,
    applied,
    snapshot_index: status.snapshotIndex,
    journal_id: status.journalId,
    vote_withheld: status.voteWithheld,
    level,
    progress: Object.fromEntries(
      status.followers.map(({ id, match, state, silentMs }) => [
        String(id),
        { match, state, last_response_ms: silentMs },
      ]),
    ),
  };
}

/** This region and every region that has a broker, sorted. */
function regionsOf({ store, regionId }: ApiContext): { region_id: string; display_name: string }[] {
  const named = [...store.state.nodes.values()].map(({ spec }) => spec.region);
  return [...new Set([regionId, ...named])].sort()
    .map((region_id) => ({ region_id, display_name: region_id }));
}
