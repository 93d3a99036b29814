// Parses a catalog file (YAML). An unknown key, a missing or duplicate name, or a value out of
// range is refused with its path. A key without a value is treated as absent.

import { isHiddenNamespace } from "@felix/service";
import { isAlias, isCollection, isNode, isPair, isScalar, parseDocument } from "yaml";
import * as z from "zod";
import { MAX_SHARDS } from "../core/mod.ts";
import type { CacheDefinition } from "../core/mod.ts";
import { CatalogError, kafkaSettingsOf, retentionPolicy } from "./catalog_file.ts";
import type { CatalogFile, ListedStream } from "./catalog_file.ts";

const MAX_NAME_BYTES = 65_535;
/** Maximum number of characters that all aliases of a file stand for. */
const MAX_ALIASED_CHARACTERS = 4_000_000;

const Name = z.string("must be a name, in quotes if it looks like a number").min(1).refine(
  (name) => new TextEncoder().encode(name).length <= MAX_NAME_BYTES,
  `is longer than ${MAX_NAME_BYTES} bytes`,
);
const Shards = z.int(`must be a whole number from 1 to ${MAX_SHARDS}`).min(1).max(MAX_SHARDS);
const Bound = z.int("must be a whole number, 1 or more").min(1).nullable().default(null);
const Creation = z.int("must be a whole number, 1 or more").min(1).nullish();

/** The schemas of a stream's `KafkaSettings`. */
export const KAFKA_FIELDS = {
  kafka_max_message_bytes: z.int("must be a whole number, 0 or more").min(0).max(2 ** 31 - 1)
    .nullish(),
  kafka_timestamp_type: z
    .enum(["CreateTime", "LogAppendTime"], "must be CreateTime or LogAppendTime").nullish(),
  kafka_configs: z.record(z.string(), z.string("must be text"), "must be a map").nullish(),
};

const AsCreated = z.boolean("must be true or false").nullish();
const Time = z.int("must be a whole number, 1 or more").min(1).nullish();

/** The schema of a stream's `JobRetention`. */
export const JOB_RETENTION = mapOf({ retention_ms: Time, dead_retention_ms: Time });

const Stream = mapOf({
  name: Name,
  shards: Shards.nullish(),
  routing: z.enum(["modulo", "jump_hash"], "must be modulo or jump_hash").nullish(),
  durable: z.boolean("must be true or false").nullish(),
  retention: mapOf({ max_size_bytes: Bound, max_age_seconds: Bound }).nullish(),
  cleanup_policy: z.enum(["compact"], "must be compact").nullish(),
  ...KAFKA_FIELDS,
  job_retention: JOB_RETENTION.nullish(),
  as_created: AsCreated,
  creation: Creation,
});
const Cache = mapOf({
  name: Name,
  shards: Shards.nullish(),
  max_bytes: Bound,
  as_created: AsCreated,
  creation: Creation,
});
const Namespace = mapOf({
  name: Name.refine((name) => !isHiddenNamespace(name), "is reserved"),
  streams: listOf(Stream, "name"),
  caches: listOf(Cache, "name"),
});
const Tenant = mapOf({ id: Name, namespaces: listOf(Namespace, "name") });
const Catalog = mapOf({ tenants: listOf(Tenant, "id") });

/**
 * Parses the YAML text of a catalog file. A stream without `durable` is durable if the broker that
 * serves it `hasStorage`.
 * @throws {CatalogError}
 */
export function parseCatalog(text: string, hasStorage = false): CatalogFile {
  const document = readYaml(text);
  if (document === null) return { tenants: [], streams: [], caches: [], isBlank: true };
  return catalogOf(document, hasStorage);
}

/** The catalog of a parsed document, with the same defaults. @throws {CatalogError} */
export function catalogOf(document: unknown, hasStorage = false): CatalogFile {
  const { data, error } = Catalog.safeParse(document);
  if (error !== undefined) throw refusalOf(error);
  const streams: ListedStream[] = [];
  const caches: CacheDefinition[] = [];
  for (const tenant of data.tenants) {
    for (const namespace of tenant.namespaces) {
      const scope = { tenant: tenant.id, namespace: namespace.name };
      for (const stream of namespace.streams) {
        const { name, shards, routing, durable, retention, cleanup_policy, creation } = stream;
        const kafka = kafkaSettingsOf(stream);
        streams.push({
          ...scope,
          stream: name,
          shards: shards ?? 1,
          routing: routing ?? "modulo",
          durable: durable ?? hasStorage,
          retention: retention ? retentionPolicy(retention) : {},
          ...cleanup_policy === "compact" && { isCompact: true },
          ...kafka && { kafka },
          ...stream.job_retention && { jobRetention: stream.job_retention },
          ...stream.as_created && { isAsCreated: true },
          ...creation && { creation },
        });
      }
      for (const { name, shards, max_bytes: maxBytes, as_created, creation } of namespace.caches) {
        caches.push({
          ...scope,
          cache: name,
          shards: shards ?? 1,
          ...maxBytes && { maxBytes },
          ...as_created && { isAsCreated: true },
          ...creation && { creation },
        });
      }
    }
  }
  return { tenants: data.tenants.map(({ id }) => id), streams, caches };
}

/** The YAML of a catalog as plain values; `null` if it has none. @throws {CatalogError} */
export function readYaml(text: string): unknown {
  try {
    const document = parseDocument(text);
    if (document.errors.length > 0) throw document.errors[0];
    checkAliases(document.contents);
    // The library's own limit counts aliases, however little they stand for.
    return document.toJS({ maxAliasCount: -1 }) ?? null;
  } catch (error) {
    const message = error instanceof Error ? error.message.split("\n", 1)[0]! : String(error);
    throw new CatalogError(message, { cause: error });
  }
}

/** Adds up what the aliases stand for, without expanding them. @throws {CatalogError} */
function checkAliases(root: unknown): void {
  const anchored = new Map<string, number>();
  let aliased = 0;
  const sizeOf = (node: unknown): number => {
    if (isPair(node)) return sizeOf(node.key) + sizeOf(node.value);
    if (isAlias(node)) {
      const size = anchored.get(node.source) ?? 0;
      aliased += size;
      if (aliased <= MAX_ALIASED_CHARACTERS) return size;
      throw new CatalogError(`its aliases expand to over ${MAX_ALIASED_CHARACTERS} characters`);
    }
    if (!isNode(node)) return 0;
    // An alias inside its own anchor would expand without end.
    if (node.anchor) anchored.set(node.anchor, Infinity);
    let size = 1 + (isScalar(node) ? node.source?.length ?? 0 : 0);
    for (const item of isCollection(node) ? node.items : []) size += sizeOf(item);
    if (node.anchor) anchored.set(node.anchor, size);
    return size;
  };
  sizeOf(root);
}

function refusalOf({ issues }: z.ZodError): CatalogError {
  // Report an unknown key first: a misspelt key also shows up as a missing one.
  const unknown = issues.find((issue) => issue.code === "unrecognized_keys");
  const { path, message } = unknown ?? issues[0]!;
  const steps = unknown === undefined ? path : [...path, unknown.keys[0]];
  const place = steps.map((step) => typeof step === "number" ? `[${step}]` : `.${String(step)}`);
  return new CatalogError(`${place.join("").slice(1) || "the catalog"}: ${message}`);
}

function mapOf<Shape extends z.ZodRawShape>(shape: Shape) {
  const known = Object.keys(shape).join(", ");
  return z.strictObject(shape, {
    error: ({ code }) =>
      code === "invalid_type" ? `must be a map with ${known}` : `unknown key; known here: ${known}`,
  });
}

/** The schema of a list whose entries have distinct values of `key`. */
function listOf<Entry>(entry: z.ZodType<Entry>, key: keyof Entry) {
  return z.array(entry, "must be a list").superRefine((entries, context) => {
    const seen = new Set<unknown>();
    for (const [at, { [key]: name }] of entries.entries()) {
      if (seen.has(name)) {
        const message = `${JSON.stringify(name)} appears twice`;
        context.addIssue({ code: "custom", path: [at, key], message });
      }
      seen.add(name);
    }
  }).nullish().transform((entries) => entries ?? []);
}
