// Test fixture: every API route with the permissions it needs, in dependency order.

import { principalId } from "../../auth/token_exchange.ts";
import { ISSUER, labIssuer } from "../../auth/testing/provider_lab.ts";
import type { Answer, TestApi } from "./api_fixture.ts";

/** Responses received so far, by route. */
export type Answers = ReadonlyMap<string, Answer>;

/** A route and one call of it that succeeds. */
export interface ContractRow {
  /** Method and path, as named in the OpenAPI document. */
  readonly route: string;
  /** Required parameters, with the leading `?`. */
  readonly query?: string;
  /** Path parameters that replace the defaults in `NAMES` for this route. */
  readonly names?:
    | Readonly<Record<string, string>>
    | ((answers: Answers) => Record<string, string>);
  readonly body?: unknown | ((answers: Answers, api: TestApi) => unknown);
  /** The caller's tenant and permissions; `null` for a public route. */
  readonly rights: readonly [string, ...string[]] | null;
  /** Path parameters that name a missing resource. */
  readonly missing?: Readonly<Record<string, string>>;
  readonly status: number;
}

/** Default path parameters. */
export const NAMES: Readonly<Record<string, string>> = {
  tenant: "t1",
  namespace: "ns",
  stream: "orders",
  cache: "sessions",
  shard: "0",
  node: "n1",
  region: "local",
  feature: "jump_hash_routing",
  setting: "shard_move_timeout_ms",
  source: "east",
  destination: "west",
};

/** The test user at `ISSUER`. */
const ALICE = principalId(ISSUER, "alice");

const OPERATOR = ["ops", "tenant.manage:cluster:*"] as const;
const VIEWER = ["ops", "node.view:cluster:*"] as const;
const MANAGER = ["ops", "node.manage:cluster:*"] as const;
const ADMIN = ["t1", "tenant.manage:tenant:t1"] as const;
const BUILDER = ["t1", "ns.manage:namespace:t1/*"] as const;
const STREAMS = ["t1", "stream.manage:tenant:t1"] as const;
const CACHES = ["t1", "cache.manage:tenant:t1"] as const;

export const STREAM = {
  stream: "orders",
  kind: "Stream",
  shards: 1,
  consistency: "Leader",
  delivery: "AtLeastOnce",
  durable: true,
};
const FEATURES = ["jump_hash_routing"];
const SHARD = "{tenant}/{namespace}/{stream}/{shard}";
const MOVE = {
  tenant_id: "t1",
  namespace: "ns",
  stream: "orders",
  shard: 0,
  destination: "n2",
};
const T = "/v1/tenants/{tenant}";
const N = `${T}/namespaces/{namespace}`;

const SYSTEM: readonly ContractRow[] = [
  ...["info", "live", "ready", "health"].map((name) => {
    return { route: `GET /v1/system/${name}`, rights: null, status: 200 };
  }),
  { route: "GET /v1/system/members", rights: null, status: 200 },
  { route: "GET /v1/regions", rights: null, status: 200 },
  { route: "GET /v1/regions/{region}", rights: null, status: 200, missing: { region: "mars" } },
];

const CATALOG: readonly ContractRow[] = [
  { route: "GET /v1/tenants", rights: OPERATOR, status: 200 },
  {
    route: "POST /v1/tenants",
    rights: OPERATOR,
    body: { tenant_id: "t2", display_name: "" },
    status: 201,
  },
  { route: `GET ${T}`, rights: OPERATOR, status: 200, missing: { tenant: "none" } },
  {
    route: `DELETE ${T}`,
    rights: OPERATOR,
    names: { tenant: "t2" },
    status: 204,
    missing: { tenant: "none" },
  },
  { route: `GET ${T}/namespaces`, rights: BUILDER, status: 200 },
  {
    route: `POST ${T}/namespaces`,
    rights: BUILDER,
    body: { namespace: "ns", display_name: "" },
    status: 201,
  },
  { route: `GET ${N}`, rights: BUILDER, status: 200, missing: { namespace: "none" } },
  {
    route: `POST ${N}/streams`,
    rights: STREAMS,
    body: STREAM,
    status: 201,
    missing: { namespace: "none" },
  },
  { route: `GET ${N}/streams`, rights: STREAMS, status: 200, missing: { namespace: "none" } },
  { route: `GET ${N}/streams/{stream}`, rights: STREAMS, status: 200, missing: { stream: "x" } },
  {
    route: `PATCH ${N}/streams/{stream}`,
    rights: STREAMS,
    body: { consistency: "Quorum" },
    status: 200,
    missing: { stream: "x" },
  },
  { route: `DELETE ${N}/streams/{stream}`, rights: STREAMS, status: 204, missing: { stream: "x" } },
  {
    route: `POST ${N}/caches`,
    rights: CACHES,
    body: { cache: "sessions" },
    status: 201,
    missing: { namespace: "none" },
  },
  { route: `GET ${N}/caches`, rights: CACHES, status: 200, missing: { namespace: "none" } },
  { route: `GET ${N}/caches/{cache}`, rights: CACHES, status: 200, missing: { cache: "x" } },
  {
    route: `PATCH ${N}/caches/{cache}`,
    rights: CACHES,
    body: { display_name: "S" },
    status: 200,
    missing: { cache: "x" },
  },
  { route: `DELETE ${N}/caches/{cache}`, rights: CACHES, status: 204, missing: { cache: "x" } },
  {
    route: `POST ${N}/resources`,
    rights: [...STREAMS, "cache.manage:tenant:t1"],
    body: { streams: [STREAM], caches: [{ cache: "sessions" }] },
    status: 201,
    missing: { namespace: "none" },
  },
  { route: `DELETE ${N}`, rights: BUILDER, status: 204, missing: { namespace: "none" } },
];

const CLUSTER: readonly ContractRow[] = [
  ...["tenants", "namespaces", "streams", "caches", "revocations", "shard-assignments"].flatMap((
    feed,
  ) => [
    { route: `GET /v1/${feed}/snapshot`, rights: VIEWER, status: 200 },
    { route: `GET /v1/${feed}/changes`, rights: VIEWER, status: 200 },
  ]),
  { route: "GET /v1/shard-assignments", rights: VIEWER, status: 200 },
  { route: "GET /v1/nodes", rights: VIEWER, status: 200 },
  { route: "GET /v1/nodes/{node}", rights: VIEWER, status: 200, missing: { node: "x" } },
  {
    route: "POST /v1/nodes",
    rights: ["ops", "node.manage:node:n2"],
    body: { node_id: "n2", advertise_addr: "10.0.0.2:5001", region: "local", features: FEATURES },
    status: 200,
  },
  {
    route: "POST /v1/nodes/{node}/heartbeat",
    rights: ["ops", "node.manage:node:n1", "node.manage:node:x"],
    body: { incarnation: 1 },
    status: 200,
    missing: { node: "x" },
  },
  {
    route: "POST /v1/nodes/{node}/replica-status",
    rights: ["ops", "node.manage:node:n1"],
    body: { shards: [] },
    status: 200,
  },
  ...["shard-moves", "placement/plan", "placement/replication", "fleet/findings"].map((path) => {
    return { route: `GET /v1/${path}`, rights: VIEWER, status: 200 };
  }),
  { route: "GET /v1/placement/behind", query: "?node=n1", rights: VIEWER, status: 200 },
  ...["pause", "resume"].map((name) => {
    return { route: `POST /v1/placement/${name}`, rights: MANAGER, status: 200 };
  }),
  // No shards remain at this point; other tests cover these routes with shards.
  { route: "POST /v1/shard-moves", rights: MANAGER, body: MOVE, status: 404 },
  {
    route: "POST /v1/follower-moves",
    rights: MANAGER,
    body: { ...MOVE, replacing: "n2" },
    status: 404,
  },
  { route: `DELETE /v1/shard-moves/${SHARD}`, rights: MANAGER, status: 404 },
  {
    route: "POST /v1/nodes/{node}/evict",
    rights: MANAGER,
    missing: { node: "unknown" },
    status: 200,
  },
  {
    route: "DELETE /v1/system/members/{member}",
    rights: MANAGER,
    names: { member: "9" },
    status: 204,
  },
  { route: "POST /v1/nodes/{node}/adopt", rights: MANAGER, body: { from: "nobody" }, status: 404 },
  { route: `POST /v1/placement/abandon/${SHARD}`, rights: MANAGER, status: 404 },
  {
    route: "PATCH /v1/nodes/{node}",
    rights: MANAGER,
    body: { labels: { rack: "1" } },
    status: 200,
    missing: { node: "x" },
  },
  {
    route: "POST /v1/nodes/{node}/drain",
    rights: ["ops", "node.manage:node:n1", "node.manage:node:x"],
    status: 200,
    missing: { node: "x" },
  },
  { route: "GET /v1/settings", rights: VIEWER, status: 200 },
  {
    route: "PATCH /v1/settings/{setting}",
    rights: MANAGER,
    body: { value: 1000 },
    status: 200,
    missing: { setting: "x" },
  },
  {
    route: "POST /v1/bridges",
    rights: MANAGER,
    body: { source: "east", destination: "west" },
    status: 204,
  },
  { route: "GET /v1/bridges", rights: VIEWER, status: 200 },
  {
    route: "DELETE /v1/bridges/{source}/{destination}",
    rights: MANAGER,
    status: 204,
    missing: { source: "x" },
  },
  { route: "GET /v1/fleet/features", rights: VIEWER, status: 200 },
  { route: "POST /v1/fleet/features/finalize", rights: MANAGER, status: 409 },
  { route: "POST /v1/fleet/features/{feature}/finalize", rights: MANAGER, status: 200 },
  {
    route: "POST /v1/nodes/{node}/deregister",
    rights: MANAGER,
    status: 200,
    missing: { node: "x" },
  },
  { route: "DELETE /v1/nodes/{node}", rights: MANAGER, status: 204, missing: { node: "x" } },
];

const RBAC_ROWS: readonly ContractRow[] = ["policies", "groupings"].flatMap((name) => {
  const route = `${T}/rbac/${name}`;
  const manage = name === "policies" ? "rbac.policy.manage" : "rbac.assignment.manage";
  const policy = { subject: ALICE, object: "stream:t1/ns/*", action: "stream.publish" };
  const body = name === "policies" ? policy : { user: "p:bob", role: ALICE };
  const granted = ["t1", `${manage}:tenant:t1`] as const;
  return [
    { route: `POST ${route}`, rights: granted, body, status: 204 },
    { route: `GET ${route}`, rights: ["t1", "rbac.view:tenant:t1"] as const, status: 200 },
    { route: `DELETE ${route}`, rights: granted, body, status: 204 },
    // Re-create the rule just deleted: the token routes below need a principal with a permission.
    { route: `POST ${route}`, rights: granted, body, status: 204 },
  ];
});

const latestKey = (answers: Answers): Record<string, string> => {
  return { kid: answers.get(`POST ${T}/signing-keys`)!.body.verifying.at(-1) };
};
const formerKey = (answers: Answers): Record<string, string> => {
  return { kid: answers.get(`POST ${T}/signing-keys/{kid}/activate`)!.body.verifying[0] };
};

const GATEWAY = ["t1", "token.delegate:tenant:t1"] as const;

const TOKENS: readonly ContractRow[] = [
  { route: `POST ${T}/idp-issuers`, rights: ADMIN, body: labIssuer(), status: 204 },
  { route: `GET ${T}/idp-issuers`, rights: ADMIN, status: 200 },
  {
    route: `POST ${T}/token/exchange`,
    rights: null,
    body: async (_: Answers, api: TestApi) => ({ actor_token: await api.token(...GATEWAY) }),
    status: 200,
  },
  {
    route: `POST ${T}/token/delegate`,
    rights: GATEWAY,
    body: (answers: Answers) => ({
      grant_type: "urn:ietf:params:oauth:grant-type:token-exchange",
      subject_token: answers.get(`POST ${T}/token/exchange`)!.body.felix_token,
    }),
    status: 200,
  },
  {
    route: `POST ${T}/token/refresh`,
    rights: null,
    body: (answers: Answers) => {
      return { refresh_token: answers.get(`POST ${T}/token/exchange`)!.body.refresh_token };
    },
    status: 200,
  },
  {
    route: `POST ${T}/refresh-tokens/revoke`,
    rights: ADMIN,
    body: { principal_id: ALICE },
    status: 200,
  },
  {
    route: `GET ${T}/.well-known/jwks.json`,
    rights: null,
    status: 200,
    missing: { tenant: "none" },
  },
  {
    route: `DELETE ${T}/idp-issuers/{issuer}`,
    rights: [...ADMIN, "tenant.manage:cluster:*"],
    names: { issuer: ISSUER },
    status: 204,
    missing: { issuer: "https://other.example" },
  },
  { route: `GET ${T}/signing-keys`, rights: ADMIN, status: 200 },
  { route: `POST ${T}/signing-keys`, rights: ADMIN, status: 201 },
  {
    route: `POST ${T}/signing-keys/{kid}/activate`,
    rights: ADMIN,
    names: latestKey,
    status: 200,
    missing: { kid: "none" },
  },
  {
    route: `DELETE ${T}/signing-keys/{kid}`,
    rights: ADMIN,
    names: formerKey,
    status: 200,
    missing: { kid: "none" },
  },
];

const GRANTOR = ["t1", "rbac.policy.manage:tenant:t1"] as const;
const READER = ["t1", "rbac.view:tenant:t1"] as const;
const SHOP = { names: { credential: "shop" }, missing: { credential: "none" } };

const CREDENTIALS: readonly ContractRow[] = [
  {
    route: `POST ${T}/credentials`,
    rights: GRANTOR,
    body: { name: "shop", permissions: ["stream.publish:stream:t1/ns/orders"] },
    status: 201,
  },
  { route: `GET ${T}/credentials`, rights: READER, status: 200 },
  { route: `GET ${T}/credentials/{credential}`, rights: READER, ...SHOP, status: 200 },
  { route: `POST ${T}/credentials/{credential}/rotate`, rights: GRANTOR, ...SHOP, status: 200 },
  {
    route: `POST ${T}/token/credential`,
    rights: null,
    body: (answers: Answers) => ({
      name: "shop",
      secret: answers.get(`POST ${T}/credentials/{credential}/rotate`)!.body.secret,
    }),
    status: 200,
  },
  {
    route: `POST ${T}/token/user`,
    rights: ["t1", "stream.subscribe:stream:t1/ns/room-*"],
    body: { subject: "ada", permissions: ["stream.read:stream:t1/ns/room-7"] },
    status: 200,
  },
  { route: `DELETE ${T}/credentials/{credential}`, rights: GRANTOR, ...SHOP, status: 204 },
];

const OWNER = ["ops", "rbac.policy.manage:cluster:*"] as const;
const RESTORED = { tenant_id: "t1", namespace: "old", stream: "orders", kind: "stream" };

const BACKUP: readonly ContractRow[] = [
  { route: "GET /v1/backup", rights: OWNER, status: 200 },
  {
    route: "POST /v1/restore/entries",
    rights: OWNER,
    body: (answers: Answers) => ({
      entries: [
        ...answers.get("GET /v1/backup")!.body.entries,
        { type: "namespace", tenant_id: "t1", namespace: "old", display_name: "" },
      ],
    }),
    status: 204,
  },
  {
    route: "POST /v1/restore/begin",
    rights: OWNER,
    body: async (_: Answers, { store }: TestApi) => {
      const capacity = { max_shards: null, weight: 1 };
      const addresses = { advertise_addr: "10.0.0.9:5001", client_addr: "10.0.0.9:5000" };
      const spec = { ...addresses, region: "local", labels: {}, capacity };
      const features = [...store.state.features.entries()].map(([name]) => name);
      await store.write({ op: "register_node", node_id: "n9", store_id: "s9", features, spec });
      return { backup: "b1", features, resource: { ...RESTORED, ...STREAM, retention: {} } };
    },
    status: 200,
  },
  { route: "POST /v1/backup/complete", rights: OWNER, body: { elapsed_millis: 5 }, status: 204 },
  {
    route: "GET /v1/restore/plan",
    query: `?${new URLSearchParams(RESTORED)}`,
    rights: OWNER,
    status: 200,
  },
  {
    route: "POST /v1/restore/finish",
    rights: OWNER,
    body: (answers: Answers) => ({
      key: RESTORED,
      generation: 7,
      ...answers.get("POST /v1/restore/begin")!.body,
      ...answers.get("GET /v1/restore/plan")!.body,
    }),
    status: 204,
  },
];

/** All routes except the Raft status, which only some stores have. */
export const ROWS: readonly ContractRow[] = [
  ...SYSTEM,
  ...CATALOG,
  ...CLUSTER,
  ...RBAC_ROWS,
  ...TOKENS,
  ...CREDENTIALS,
  ...BACKUP,
];

export const CONSENSUS: ContractRow = {
  route: "GET /v1/system/raft",
  rights: VIEWER,
  status: 200,
};
