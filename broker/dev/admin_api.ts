// The part of the control plane's REST API that a single development broker can serve: namespaces,
// streams, caches and users' tokens (spec/operations.md §17). It edits the broker's catalog, so
// `dev` needs no control plane process.

import { ALL_BROKER_ACTIONS, STREAM_NAME } from "@felix/service";
import { notOnData, splitFilter, splitSubjects } from "@felix/service/internal";
import { checkJson, mergeStreamChanges } from "@felix/service/internal";
import * as z from "zod";
import { CatalogError, kafkaSettingsOf } from "../catalog/catalog_file.ts";
import { JOB_RETENTION, KAFKA_FIELDS } from "../catalog/parse_catalog.ts";
import { namespaceIn } from "./dev_catalog.ts";
import type { DevCatalog, Entry, Kind, Scope } from "./dev_catalog.ts";
import type { DevelopmentTokenRequest } from "./development_token.ts";
import { TENANT } from "./state.ts";

const ROUTE = new URLPattern({
  pathname: "/v1/tenants/:tenant/namespaces/:namespace?/:kind(streams|caches)?/:name?",
});
/** Matches a permission on a stream, cache, key or group, or on a prefix (spec/auth.md §8.3). */
const ON_DATA = new RegExp(
  `^(stream|cache|group)\\.\\w+:(stream:${TENANT}/[^:/]+/[^:/*]*\\*?|` +
    `cache:${TENANT}/[^:/]+/([^:/*]*|[^:/*]+/[^*]*)\\*?|group:${TENANT}(/[^:/]+){3})$`,
);
/** Matches the paths that create a namespace or a cache. */
const FOR_APPLICATION = new RegExp(`^/v1/tenants/${TENANT}/namespaces(/[^/]+/caches)?$`);
const USE_CLUSTER = "use `deno task dev --cluster`";

const Name = z.string().regex(
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/,
  "1 to 128 letters, digits, '-', '_' and '.', the first a letter or digit",
);
const StreamName = z.string().regex(STREAM_NAME.pattern, STREAM_NAME.rule);
const Limit = z.int().min(1).nullable();
const Bound = Limit.default(null);
const Settings = z.object({
  shards: z.int().min(1).max(1024).default(1),
  durable: z.boolean().optional(),
  routing: z.enum(["modulo", "jump_hash"]).default("modulo"),
  retention: z.object({ max_age_seconds: Bound, max_size_bytes: Bound }).optional(),
  cleanup_policy: z.enum(["compact"]).optional(),
  replication_factor: z.int().min(1).max(9).default(1),
});
const CacheLimit = z.object({ max_bytes: z.int().min(1).nullable().optional() });
const Use = z.object({ kind: z.string().optional(), job_retention: JOB_RETENTION.default({}) });
const Kafka = z.object(KAFKA_FIELDS);
const Changes = Kafka.extend({
  retention_changes: z.object({ max_age_seconds: Limit, max_size_bytes: Limit }).partial(),
  kafka_configs: z.record(z.string(), z.string().nullable()).nullable(),
}).partial();

const UserToken = z.strictObject({
  subject: z.string().min(1).max(200),
  permissions: z.array(z.string()).min(1).max(256),
  ttl_seconds: z.int().min(1).max(3600).default(900),
});

export type MintToken = (
  request: Pick<DevelopmentTokenRequest, "tenant" | "principal" | "permissions" | "ttlSeconds">,
) => Promise<string>;

/** A rejected request, with the status and code that a control plane would return. */
class Refused extends Error {
  constructor(readonly status: number, readonly code: string, message: string) {
    super(message);
  }
}

/** A request that a broker token may make, and the permission that it needs on `name`. */
export interface Change extends Scope {
  readonly action: "stream.create" | "stream.manage" | "cache.create";
  readonly kind: "stream" | "cache";
  readonly name: string;
}

/** Whether a broker token allows a change. */
export type AllowsChange = (token: string, change: Change) => Promise<boolean>;

/**
 * The request handler. `isOperator` checks a bearer token, and `isDeveloper` whether it is a broker
 * token with every permission of the development token.
 */
export function adminApi(
  catalog: DevCatalog,
  isOperator: (token: string) => Promise<boolean>,
  mint: MintToken,
  allowsChange: AllowsChange,
  isDeveloper: (token: string) => Promise<boolean>,
): (request: Request) => Promise<Response> {
  return async (request) => {
    try {
      if (/^\/v1\/system\/(live|ready|health)$/.test(new URL(request.url).pathname)) {
        return Response.json({ status: "ok" });
      }
      const token = request.headers.get("authorization")?.replace(/^Bearer /i, "") ?? "";
      const body: unknown = await request.bytes().then((bytes) => {
        checkJson(bytes);
        return JSON.parse(new TextDecoder().decode(bytes));
      }).catch(() => null);
      const change = changeOf(request, body);
      const posted = request.method === "POST" && new URL(request.url).pathname;
      const isForUser = posted === `/v1/tenants/${TENANT}/token/user`;
      // The HTTP API sends these for a caller that has only the development token.
      const isForApplication = isForUser || (posted && FOR_APPLICATION.test(posted));
      const isAllowed = await isOperator(token) ||
        (change && await allowsChange(token, change)) ||
        (isForApplication && await isDeveloper(token));
      if (!isAllowed) {
        throw new Refused(401, "unauthorized", "use the token in operatorTokenFile of dev.json");
      }
      if (isForUser) return await userToken(body, mint);
      const task = () => answer(catalog, request, body);
      if (change?.action === "stream.create") return await catalog.inSharedTurn(change.name, task);
      return await catalog.inTurn(task);
    } catch (error) {
      const { status, code, message } = refusalOf(error);
      return Response.json({ code, message, request_id: null }, { status });
    }
  };
}

/** What a request changes, if the Kafka listener or the HTTP API may send it for a caller. */
function changeOf({ method, url }: Request, body: unknown): Change | null {
  const { tenant, namespace, kind: list, name } = ROUTE.exec(url)?.pathname.groups ?? {};
  if (tenant === undefined || namespace === undefined || list === undefined) return null;
  const kind = list === "streams" ? "stream" : "cache";
  if (method === "POST" && name === undefined) {
    const created = z.object({ [kind]: z.string() }).safeParse(body).data?.[kind];
    if (created === undefined) return null;
    return { tenant, namespace, action: `${kind}.create`, kind, name: created };
  }
  if (kind === "cache" || name === undefined || !["PATCH", "DELETE"].includes(method)) return null;
  return { tenant, namespace, action: "stream.manage", kind, name };
}

/** Mints a user token, as a control plane would for a caller with full access to the tenant. */
async function userToken(body: unknown, mint: MintToken): Promise<Response> {
  const { subject, permissions, ttl_seconds: ttlSeconds } = UserToken.parse(body);
  const wrong = permissions.find((text) => {
    const whole = (splitFilter(text) ?? splitSubjects(text))?.[0] ?? text;
    return !ALL_BROKER_ACTIONS.some((action) => text.startsWith(`${action}:`)) ||
      !ON_DATA.test(whole);
  });
  if (wrong !== undefined) throw new Refused(400, "validation_error", notOnData(TENANT, wrong));
  const principal = `user:${subject}`;
  const felix_token = await mint({ tenant: TENANT, principal, permissions, ttlSeconds });
  return Response.json({ felix_token, expires_in: ttlSeconds, token_type: "Bearer" });
}

function refusalOf(error: unknown): Refused {
  if (error instanceof Refused) return error;
  if (error instanceof CatalogError) return new Refused(409, "conflict", error.message);
  if (!(error instanceof z.ZodError)) return new Refused(500, "internal", String(error));
  const { path, message } = error.issues[0]!;
  return new Refused(400, "validation_error", `${path.join(".") || "body"}: ${message}`);
}

async function answer(catalog: DevCatalog, request: Request, body: unknown): Promise<Response> {
  const { method, url } = request;
  const message = `a single development broker manages only streams and caches: ${USE_CLUSTER}`;
  const unsupported = new Refused(501, "unsupported", message);
  const { tenant, namespace, kind, name } = ROUTE.exec(url)?.pathname.groups ?? {};
  if (tenant === undefined || (kind === undefined && name !== undefined)) throw unsupported;
  const served = catalog.served();
  const namespaces = found(served.tenants.find(({ id }) => id === tenant), `tenant ${tenant}`)
    .namespaces ?? [];
  const shown = (name: string) => ({ tenant_id: tenant, namespace: name, display_name: name });
  if (namespace === undefined) {
    if (method === "GET") return Response.json({ items: sorted(namespaces).map(shown) });
    if (method !== "POST") throw unsupported;
    const { namespace } = z.object({ namespace: Name }).parse(body);
    if (namespaceIn(served, { tenant, namespace }) !== undefined) {
      throw new Refused(409, "already_exists", `namespace ${namespace} exists`);
    }
    await catalog.change({ tenant, namespace }, () => {});
    return Response.json(shown(namespace), { status: 201 });
  }
  const scope = { tenant, namespace };
  const listed = found(namespaceIn(served, scope), `namespace ${tenant}/${namespace}`);
  if (kind === undefined) {
    if (method !== "GET") throw unsupported;
    return Response.json(shown(namespace));
  }
  const list = new ResourceList(catalog, scope, kind as Kind, listed[kind as Kind] ?? []);
  if (name === undefined && method === "GET") return list.all();
  if (name === undefined && method === "POST") return await list.create(body);
  if (name !== undefined && method === "GET") return list.get(name);
  if (name !== undefined && method === "PATCH") return await list.update(name, body);
  if (name !== undefined && method === "DELETE") return await list.delete(name);
  throw unsupported;
}

function found<Thing>(thing: Thing | undefined, what: string): Thing {
  if (thing === undefined) throw new Refused(404, "not_found", `there is no ${what}`);
  return thing;
}

function sorted(entries: readonly { readonly name: string }[]): string[] {
  return entries.map(({ name }) => name).sort();
}

/** Serves one admin request on the streams, or on the caches, of a namespace. */
class ResourceList {
  readonly #noun: "stream" | "cache";
  readonly #warnings: string[] = [];

  constructor(
    readonly catalog: DevCatalog,
    readonly scope: Scope,
    readonly kind: Kind,
    readonly entries: readonly Entry[],
  ) {
    this.#noun = kind === "streams" ? "stream" : "cache";
  }

  all(): Response {
    const entries = this.entries.toSorted((one, other) => one.name < other.name ? -1 : 1);
    return Response.json({ items: entries.map((entry) => this.#body(entry)) });
  }

  get(name: string): Response {
    return this.#respond(this.#find(name));
  }

  async create(body: unknown): Promise<Response> {
    const name = z.object({ [this.#noun]: this.kind === "streams" ? StreamName : Name }).parse(
      body,
    )[this.#noun]!;
    const { shards, routing, retention = null, durable = true, cleanup_policy } = this.#settings(
      body,
    );
    if (cleanup_policy !== undefined && this.kind === "streams" && !durable) {
      throw new Refused(400, "validation_error", "cleanup_policy: only for a durable stream");
    }
    const existing = this.entries.find((other) => other.name === name);
    const max_bytes = CacheLimit.parse(body).max_bytes ?? existing?.max_bytes;
    const entry: Entry = this.kind === "caches"
      ? { name, shards, ...max_bytes && { max_bytes } }
      : {
        name,
        shards,
        routing,
        retention,
        durable: durable && !this.catalog.isInMemory,
        ...cleanup_policy && { cleanup_policy },
        ...kafkaSettingsOf({ ...existing, ...Kafka.parse(body) }),
      };
    if (entry.durable === false && durable) {
      this.#warnings.push("dev runs with --memory: the stream is not durable and has no queues");
    }
    if (existing === undefined) {
      const { kind, job_retention } = Use.parse(body);
      const isQueue = kind === "Queue" && entry.durable === true;
      const created = {
        ...entry,
        ...isQueue && { job_retention },
        as_created: true,
        creation: Date.now(),
      };
      await this.#replace(name, created);
      return this.#respond(created, 201);
    }
    const { as_created, job_retention, creation } = existing;
    const repeated = this.#body({ ...entry, as_created, job_retention, creation });
    if (JSON.stringify(this.#body(existing)) !== JSON.stringify(repeated)) {
      throw new Refused(409, "conflict", `${this.#noun} ${name} exists with other settings`);
    }
    return this.#respond(existing);
  }

  async update(name: string, body: unknown): Promise<Response> {
    const existing = this.#findCreated(name);
    const { retention } = this.#settings(body);
    const asked: Record<string, unknown> = { ...body as object };
    const current: Record<string, unknown> = { routing: "modulo", ...this.#body(existing) };
    const fixed =
      (this.kind === "streams" ? ["shards", "routing", "durable", "cleanup_policy"] : ["shards"])
        .find((field) => (asked[field] ?? current[field]) !== current[field]);
    if (fixed !== undefined) {
      const message = `${fixed} is fixed at creation: create a new ${this.#noun}`;
      throw new Refused(409, "conflict", message);
    }
    const { retention_changes, kafka_configs, ...plain } = Changes.parse(body);
    const merged = mergeStreamChanges(existing, { retention, retention_changes, kafka_configs });
    const entry = {
      ...existing,
      ...this.kind === "streams" ? { ...plain, ...merged } : CacheLimit.parse(body),
      as_created: false,
    };
    await this.#replace(name, entry);
    return this.#respond(entry);
  }

  async delete(name: string): Promise<Response> {
    const existing = this.#findCreated(name);
    await this.#replace(name);
    const listed = namespaceIn(this.catalog.served(), this.scope)?.[this.kind];
    // Keep the logs if the `--catalog` file has since defined the same name.
    if (listed?.some((entry) => entry.name === name)) throw this.#isInFile(name);
    await this.catalog.removeLogs(this.scope, this.kind, existing);
    return new Response(null, { status: 204 });
  }

  #settings(body: unknown): z.output<typeof Settings> {
    const settings = Settings.parse(body);
    if (settings.replication_factor > 1) {
      this.#warnings.push(
        `a single broker has one replica of each shard; for more, ${USE_CLUSTER}`,
      );
    }
    return settings;
  }

  #find(name: string): Entry {
    return found(this.entries.find((entry) => entry.name === name), `${this.#noun} ${name}`);
  }

  #findCreated(name: string): Entry {
    const created = namespaceIn(this.catalog.created, this.scope)?.[this.kind];
    const entry = this.#find(name);
    if (created?.some((other) => other.name === name)) return entry;
    throw this.#isInFile(name);
  }

  #isInFile(name: string): Refused {
    const message = `${this.#noun} ${name} is built in or from the --catalog file: change it there`;
    return new Refused(409, "conflict", message);
  }

  #replace(name: string, ...entries: Entry[]): Promise<void> {
    return this.catalog.change(this.scope, (namespace) => {
      const others = namespace[this.kind]?.filter((entry) => entry.name !== name) ?? [];
      namespace[this.kind] = [...others, ...entries];
    });
  }

  #respond(entry: Entry, status = 200): Response {
    const warnings = JSON.stringify(this.#warnings.map((text) => `${entry.name}: ${text}`));
    return Response.json(this.#body(entry), { status, headers: { "x-felix-warnings": warnings } });
  }

  #body(entry: Entry): object {
    const { name, shards, durable, routing, retention, cleanup_policy, max_bytes } = entry;
    const common = {
      tenant_id: this.scope.tenant,
      namespace: this.scope.namespace,
      [this.#noun]: name,
      shards: shards ?? 1,
      replication_factor: 1,
      consistency: "Leader",
      ...entry.as_created && { as_created: true },
      ...entry.creation && { incarnation: entry.creation },
    };
    return this.kind === "caches"
      ? { ...common, display_name: name, ...max_bytes && { max_bytes } }
      : {
        ...common,
        kind: entry.job_retention ? "Queue" : "Stream",
        ...entry.job_retention && { job_retention: entry.job_retention },
        delivery: "AtLeastOnce",
        durable: durable ?? !this.catalog.isInMemory,
        retention: { max_age_seconds: null, max_size_bytes: null, ...retention },
        ...cleanup_policy && { cleanup_policy },
        ...kafkaSettingsOf(entry),
        ...routing === "jump_hash" && { routing },
      };
  }
}
