// Routes that export and restore a backup's metadata (spec/backup.md §1, §4). Rule: a backup holds
// no signing key, no refresh token and no broker's credential.

import { isHiddenNamespace, KAFKA_GROUPS } from "@felix/service";
import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { offeredCommand } from "@felix/wire/internal";
import { createSigningKey } from "../../auth/signing_keys.ts";
import { ShardKeyBody } from "../../model/feed_schemas.ts";
import { randomIncarnation } from "../../model/incarnation.ts";
import type { Cache, Stream } from "../../model/records.ts";
import { CacheBody, Name, NamespaceBody, StreamBody, TenantBody } from "../../model/schemas.ts";
import { backupAt, LAST_BACKUP } from "../../state/last_backup.ts";
import { isMachineMark } from "../../state/machine_marks.ts";
import type { Metadata } from "../../state/metadata.ts";
import { isRemoval } from "../../state/removed_members.ts";
import { keyOf } from "../../state/table.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { GroupingBody, IssuerBody, PolicyBody, Text } from "../auth_schemas.ts";
import { ApiError } from "../errors.ts";
import { mayUseLevel8 } from "../../state/command_level.ts";
import { overCluster } from "../guards.ts";
import { checkCreateActions } from "./credential_routes.ts";
import { awaitInitialBrokers } from "./resource_routes.ts";
import { withDefaults } from "../resource_settings.ts";
import { json, MAX_CLUSTER_ITEMS, routesOf } from "../route.ts";
import type { Read } from "../route.ts";

const Count = z.number().int().min(0);
const Hash = z.string().regex(/^[0-9a-f]{64}$/);
const Bridges = z.array(z.object({ source: Text, destination: Text })).max(MAX_CLUSTER_ITEMS)
  .readonly();
const Entry = z.discriminatedUnion("type", [
  z.object({ ...TenantBody.shape, type: z.literal("tenant"), bootstrapped: z.boolean() }),
  z.object({ ...NamespaceBody.shape, type: z.literal("namespace") }),
  z.object({ type: z.literal("issuer"), tenant_id: Name, issuer: IssuerBody }),
  z.object({
    type: z.literal("policy"),
    tenant_id: Name,
    policy: z.object({ ...PolicyBody.shape, action: Text }),
  }),
  z.object({ type: z.literal("grouping"), tenant_id: Name, grouping: GroupingBody }),
  z.object({
    type: z.literal("credential"),
    tenant_id: Name,
    name: Name,
    permissions: z.array(Text).readonly(),
    secret_hash: Hash,
    created_by: z.string(),
    created_at_millis: Count,
    rotated_at_millis: Count.optional(),
    previous: z.object({ secret_hash: Hash, expires_at_millis: Count }).optional(),
  }),
  z.object({ type: z.literal("setting"), name: Name, value: z.union([Count, Bridges]) })
    .refine(({ name, value }) => (name === "region_bridges") === Array.isArray(value)),
]).openapi("BackupEntry");

const Backup = z.object({
  features: z.array(z.string()),
  entries: z.array(Entry),
  streams: z.array(StreamBody),
  caches: z.array(CacheBody),
}).openapi("Backup");

/** Settings that a standalone broker's backup lacks; this cluster's defaults apply to them. */
const DEFAULTED = { replication_factor: true, consistency: true } as const;
const Resource = z.union([StreamBody.partial(DEFAULTED), CacheBody.partial(DEFAULTED)]).refine(
  (given) =>
    !isHiddenNamespace(given.namespace) ||
    ("cache" in given && given.cache === KAFKA_GROUPS.cache &&
      given.shards === KAFKA_GROUPS.shards),
  "the namespace is reserved",
);
const ResourceKey = z.object(ShardKeyBody.shape).omit({ shard: true });
const Replica = z.object({ node_id: z.string(), store_id: z.string() });

/** Features that a restore does not require, because no stored record depends on them. */
const OPTIONAL_FEATURES = ["publisher_principal", "jump_hash_routing"];

export function addBackupRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const { store, providers, operators } = context;
  const route = routesOf(app, context, "Backup");
  const guard = overCluster("rbac.policy.manage");
  route("GET /v1/backup", {
    summary: "Export the metadata for a backup",
    guard,
    audit: "backup.export",
    answers: { 200: json(Backup, "Every change that was acknowledged before the request") },
  }, async () => {
    await store.barrier();
    const { state } = store;
    const features = [...state.features.entries()].map(([name]) => name);
    const streams = [...state.streams.values()];
    const caches = [...state.caches.values()];
    return { features, entries: [...entriesOf(state)], streams, caches };
  });
  route("POST /v1/backup/complete", {
    summary: "Record that a backup is complete",
    guard,
    audit: "backup.complete",
    body: z.object({ elapsed_millis: Count.openapi({ description: "Time since it began" }) }),
  }, async ({ body }) => {
    await store.write(backupAt(Math.max(0, context.nowMs() - body.elapsed_millis)));
  });
  route("POST /v1/restore/entries", {
    summary: "Add the tenants, namespaces, permissions and settings of a backup that are missing",
    guard,
    audit: "restore.entries",
    body: z.object({ entries: z.array(Entry).max(MAX_CLUSTER_ITEMS) }),
  }, async ({ body }) => {
    for (const entry of body.entries) {
      if (entry.type === "issuer") await providers.checkIssuer(entry.issuer);
      if (entry.type === "credential") await checkCreateActions(store, entry.permissions);
    }
    const entries = body.entries.map((entry) =>
      entry.type === "tenant" ? { ...entry, signing_key: createSigningKey() } : entry
    );
    await store.write({ op: "restore_entries", entries });
  });
  route("POST /v1/restore/begin", {
    summary: "Create a stream or cache that is not served until its restore finishes",
    guard,
    audit: "restore.begin",
    body: z.object({ backup: Name, features: z.array(Name), resource: Resource }),
    answers: {
      200: json(z.object({ incarnation: Count }), "The incarnation of the new stream or cache"),
    },
  }, async ({ body: { backup, features, resource: given }, request }) => {
    await awaitInitialBrokers(context, request);
    const needsJumpHash = "routing" in given && given.routing === "jump_hash";
    await enableFeatures(context, features, needsJumpHash ? ["jump_hash_routing"] : []);
    const resource = restoredResource(context, given, backup);
    await store.write({ op: "begin_restore", resource });
    return { incarnation: resource.incarnation! };
  });
  route("GET /v1/restore/plan", {
    summary: "Choose the brokers to which the shards of a restore are sent",
    guard,
    query: ResourceKey,
    answers: {
      200: json(
        z.object({ shards: z.array(z.array(Replica.extend({ addr: z.string() }))) }),
        "The replicas of each shard, the leader first",
      ),
    },
  }, async ({ query }) => ({ shards: await operators.planRestore(query) }));
  route("POST /v1/restore/finish", {
    summary: "Serve a restored stream or cache from the replicas that hold it",
    guard,
    audit: "restore.finish",
    body: z.object({
      key: ResourceKey,
      incarnation: Count,
      generation: Count.max(2 ** 52).openapi({ description: "The highest in the shard's logs" }),
      shards: z.array(z.array(Replica)),
    }),
  }, async ({ body }) => void await store.write({ op: "finish_restore", ...body }));
}

function* entriesOf(state: Metadata): Generator<Read<typeof Entry>> {
  for (const tenant of state.tenants.values()) {
    const { tenant_id } = tenant;
    const scope = [tenant_id];
    yield { type: "tenant", ...tenant, bootstrapped: state.auth.get(tenant_id)!.bootstrapped };
    for (const namespace of state.namespaces.under(scope)) {
      yield { type: "namespace", ...namespace };
    }
    for (const issuer of state.issuers.under(scope)) yield { type: "issuer", tenant_id, issuer };
    for (const policy of state.policies.under(scope)) yield { type: "policy", tenant_id, policy };
    for (const grouping of state.groupings.under(scope)) {
      yield { type: "grouping", tenant_id, grouping };
    }
    for (const credential of state.credentials.under(scope)) {
      const isBroker = credential.permissions.some((text) => text.startsWith("node.manage:node:"));
      if (!isBroker) yield { type: "credential", ...credential };
    }
  }
  for (const [name, value] of state.settings.entries()) {
    if (name === LAST_BACKUP || isRemoval(name) || isMachineMark(name)) continue;
    yield { type: "setting", name, value: value as number | Read<typeof Bridges> };
  }
}

/**
 * Enables the fleet features that a backup uses if the cluster is new. Otherwise throws
 * `not_finalized` if a required one is not enabled.
 */
async function enableFeatures(
  { store }: ApiContext,
  features: readonly string[],
  needed: readonly string[],
): Promise<void> {
  await store.barrier();
  // The internal Kafka group caches are placed at startup; a cluster with only those is new.
  const hidden = keyOf("", KAFKA_GROUPS.namespace, "");
  const isNew = [...store.state.generations.entries()].every(([key]) => key.includes(hidden));
  for (const feature of new Set([...features, ...needed])) {
    if (store.state.features.has(feature)) continue;
    if (isNew) await store.write({ op: "finalize_fleet_feature", feature });
    else if (needed.includes(feature) || !OPTIONAL_FEATURES.includes(feature)) {
      const message = `the backup needs ${feature}: run ` +
        offeredCommand(["feature", "finalize", feature]);
      throw new ApiError(409, "not_finalized", message);
    }
  }
}

function restoredResource(
  context: ApiContext,
  given: Read<typeof Resource>,
  backup: string,
): Stream | Cache {
  const { restoring: _, ...settings } = withDefaults(
    context,
    { tenant: given.tenant_id, namespace: given.namespace },
    given as Stream | Cache,
  );
  const { as_created: __, job_retention: ___, ...older } = settings as Partial<Stream>;
  const resource = (mayUseLevel8(context.store.state) ? settings : older) as Stream | Cache;
  // The default routing is never stored.
  if ("stream" in resource && resource.routing === "modulo") {
    delete (resource as { routing?: string }).routing;
  }
  return {
    ...resource,
    consistency: isHiddenNamespace(given.namespace) ? "Quorum" : resource.consistency,
    incarnation: randomIncarnation(),
    restored_from: backup,
    ...(!("stream" in resource) || resource.durable) && { restoring: true },
  };
}
