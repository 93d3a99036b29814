// A backup's manifest and its file format (spec/backup.md §2). Pure. A file that fails its
// checksum, or has a newer format, is rejected entirely.

import { crc32 } from "node:zlib";
import type { BackupLogName } from "@felix/wire";
import { FelixError } from "@felix/client";

const FORMAT = 1;
/** Valid data file names. They contain no path, so a manifest cannot point outside its folder. */
export const PIECE_NAME: RegExp = /^[0-9a-f]{24}\.records$/;

/** Consecutive records of a log: the first `bytes` of a data file. */
export interface Piece {
  readonly file: string;
  readonly bytes: number;
  readonly crc32: number;
  /** Offset after the piece's last record. */
  readonly next: number;
  /** Fingerprint of the piece's last record, with which a broker recognizes that record. */
  readonly fingerprint: number;
}

/** The saved offsets [base, next) of one log. The first piece may start below `base`. */
export interface SavedLog {
  readonly log: BackupLogName;
  readonly base: number;
  readonly next: number;
  readonly epochs: readonly { readonly generation: number; readonly start: number }[];
  readonly pieces: readonly Piece[];
}

/** A stream or cache as the control plane lists it; other settings pass through unread. */
export interface Resource {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream?: string;
  readonly cache?: string;
  readonly shards: number;
  readonly durable?: boolean;
  readonly routing?: string;
  readonly retention?: { readonly max_age_seconds: number | null };
  readonly cleanup_policy?: string;
  readonly incarnation?: number;
  readonly original_incarnation?: number;
  readonly restored_from?: string;
  readonly restoring?: true;
}

/** A tenant, namespace, credential, permission or setting; other members pass through unread. */
export interface Entry {
  readonly type: string;
  readonly tenant_id?: string;
  readonly namespace?: string;
  readonly name?: string;
}

/** The body of `GET /v1/backup`. */
export interface Metadata {
  readonly features: readonly string[];
  readonly entries: readonly Entry[];
  readonly streams: readonly Resource[];
  readonly caches: readonly Resource[];
}

/** One backup. */
export interface Manifest {
  /** Sequence number of the backup within its folder, starting at 1. */
  readonly number: number;
  /** Globally unique id. */
  readonly id: string;
  /** Start time (RFC 3339). The backup contains everything acknowledged before this time. */
  readonly started_at: string;
  readonly metadata: Metadata;
  /** The logs of each shard, by `shardId`. */
  readonly shards: Readonly<Record<string, readonly SavedLog[]>>;
  /** Labels of the shards that were unavailable; their data is the previous backup's, or empty. */
  readonly outdated: readonly string[];
  /** Labels of the shards that may end at another moment than the rest, if there are any. */
  readonly skewed?: readonly string[];
  /** Marks a follower's backup that a later one replaces. It does not count for `--keep`. */
  readonly quick?: true;
}

export function kindOf({ stream }: Resource): "stream" | "cache" {
  return stream === undefined ? "cache" : "stream";
}

/** Whether the resource is the hidden cache that stores its tenant's Kafka consumer groups. */
export function holdsKafkaGroups({ namespace }: Resource): boolean {
  return namespace === "__felix";
}

/** The name of a stream or cache within its namespace. */
export function nameOf({ stream, cache }: Resource): string {
  return stream ?? cache!;
}

/** Human-readable name, such as `stream t1/default/orders`. */
export function labelOf(resource: Resource): string {
  return `${kindOf(resource)} ${resource.tenant_id}/${resource.namespace}/${nameOf(resource)}`;
}

/** Indexes of the shards that have logs. */
export function storedShards({ shards, durable }: Resource): number[] {
  return Array.from({ length: durable === false ? 0 : shards }, (_, shard) => shard);
}

export function shardId(resource: Resource, shard: number): string {
  const { tenant_id, namespace, incarnation = 0 } = resource;
  const names = [tenant_id, namespace, nameOf(resource)].map(encodeURIComponent);
  return [kindOf(resource), ...names, incarnation, shard].join("/");
}

export function piecesOf(shards: Manifest["shards"]): Piece[] {
  return Object.values(shards).flat().flatMap(({ pieces }) => pieces);
}

export function resourcesOf({ streams, caches }: Metadata): Resource[] {
  return [...streams, ...caches];
}

/** The pieces of one stream or cache. */
export function piecesIn({ shards }: Manifest, resource: Resource): Piece[] {
  return storedShards(resource).flatMap((shard) => shards[shardId(resource, shard)] ?? [])
    .flatMap(({ pieces }) => pieces);
}

/** Labels of the shards of `resource` that were unavailable when the backup was taken. */
export function outdatedShards({ outdated }: Manifest, resource: Resource): string[] {
  return outdated.filter((shard) => shard.startsWith(`${labelOf(resource)}/`));
}

/** Serializes `content` as JSON with a format version and a checksum. */
export function seal(content: object): string {
  return `${JSON.stringify({ format: FORMAT, crc32: crc32(JSON.stringify(content)), content })}\n`;
}

/**
 * Verifies and parses a manifest or a checkpoint.
 * @throws {FelixError} `backup_damaged`, `unsupported`
 */
export function unseal<Content extends Pick<Manifest, "shards">>(
  text: string,
  path: string,
): Content {
  const content = contentOf<Content>(text, path);
  if (content && piecesOf(content.shards).every(({ file }) => PIECE_NAME.test(file))) {
    return content;
  }
  throw damaged(`${path} is damaged: delete it, and the other backups remain usable`);
}

/**
 * Verifies and parses the output of `seal`; `null` if it is damaged.
 * @throws {FelixError} `unsupported`
 */
export function contentOf<Content>(text: string, path: string): Content | null {
  let file: { format?: unknown; crc32?: unknown; content: Content } | null = null;
  try {
    file = JSON.parse(text);
  } catch {
    // Invalid JSON is reported below.
  }
  if (typeof file?.format === "number" && file.format > FORMAT) {
    const message = `${path} has format ${file.format}: use a newer release of felix`;
    throw new FelixError("unsupported", { message, operation: "backup" });
  }
  if (file?.format !== FORMAT) return null;
  return file.crc32 === crc32(JSON.stringify(file.content ?? null)) ? file.content : null;
}

/** The error for a backup that cannot be used. */
export function damaged(message: string): FelixError {
  return new FelixError("backup_damaged", { message, operation: "backup" });
}
