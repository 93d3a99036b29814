// The topic configs of Kafka 4.4, and what they demand of a producer's records (spec/kafka.md §8).
// Rule: a value is valid where Kafka takes it, and is kept in the form in which Kafka reports it.

import { ErrorCode, KafkaError, type KafkaRecord } from "@felix/kafka";
import { MAX_RECORD_BYTES } from "@felix/wire";

/** Values by the name of their config. */
export type Configs = Readonly<Record<string, string>>;

/** Returns a value's canonical form, or `null` if it is invalid. */
type Parser = (value: string) => string | null;

const INT = 2n ** 31n - 1n;
const LONG = 2n ** 63n - 1n;
const DAY_MS = 86_400_000;
const MAX_VALUE_LENGTH = 32_767;

const whole = (min: bigint, max: bigint): Parser => (value) =>
  /^[+-]?\d{1,30}$/.test(value) && BigInt(value) >= min && BigInt(value) <= max
    ? `${BigInt(value)}`
    : null;
const oneOf = (...values: string[]): Parser => (value) => values.includes(value) ? value : null;
const flag: Parser = (value) => oneOf("true", "false")(value.toLowerCase());
const ratio: Parser = (value) => {
  const number = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(value) ? Number(value) : NaN;
  if (!(number >= 0 && number <= 1)) return null;
  // As Java prints it.
  const text = number > 0 && number < 0.001 ? number.toExponential().toUpperCase() : `${number}`;
  return text.replace(/^\d(?!\.)/, "$&.0");
};
const policy: Parser = (value) => {
  const items = [...new Set(itemsOf(value))];
  return items.every((item) => item === "compact" || item === "delete") ? items.join() : null;
};
const replicas: Parser = (value) => {
  const text = itemsOf(value).join();
  return /^(\*|(\d+:\d+)?(,(\d+:\d+)?)*)$/.test(text) ? text : null;
};

/** Each config's default and parser. The defaults are Kafka's, unless Felix acts otherwise. */
const TABLE: Readonly<Record<string, readonly [string | number | bigint | boolean, Parser]>> = {
  "cleanup.policy": ["delete", policy],
  "compression.gzip.level": [-1, (value) => whole(1n, 9n)(value) ?? whole(-1n, -1n)(value)],
  "compression.lz4.level": [9, whole(1n, 17n)],
  "compression.type": [
    "uncompressed",
    oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
  ],
  "compression.zstd.level": [3, whole(-131_072n, 22n)],
  "delete.retention.ms": [DAY_MS, whole(0n, LONG)],
  "errors.deadletterqueue.group.enable": [false, flag],
  "file.delete.delay.ms": [60_000, whole(0n, LONG)],
  "flush.messages": [LONG, whole(1n, LONG)],
  "flush.ms": [LONG, whole(0n, LONG)],
  "follower.replication.throttled.replicas": ["", replicas],
  "index.interval.bytes": [4096, whole(0n, INT)],
  "leader.replication.throttled.replicas": ["", replicas],
  "local.retention.bytes": [-2, whole(-2n, LONG)],
  "local.retention.ms": [-2, whole(-2n, LONG)],
  "max.compaction.lag.ms": [LONG, whole(1n, LONG)],
  "max.decompressed.message.bytes": [INT - 8n, whole(1n, INT - 8n)],
  "max.message.bytes": [MAX_RECORD_BYTES, whole(0n, INT)],
  "message.timestamp.after.max.ms": [LONG, whole(0n, LONG)],
  "message.timestamp.before.max.ms": [LONG, whole(0n, LONG)],
  "message.timestamp.type": ["CreateTime", oneOf("CreateTime", "LogAppendTime")],
  "min.cleanable.dirty.ratio": [0.5, ratio],
  "min.compaction.lag.ms": [0, whole(0n, LONG)],
  "min.insync.replicas": [1, whole(1n, INT)],
  "preallocate": [false, flag],
  "remote.copy.lag.bytes": [-1, whole(-1n, LONG)],
  "remote.copy.lag.ms": [0, whole(-1n, LONG)],
  "remote.log.copy.disable": [false, flag],
  "remote.log.delete.on.disable": [false, flag],
  "remote.storage.enable": [false, (value) => oneOf("false")(value.toLowerCase())],
  "retention.bytes": [-1, whole(-LONG - 1n, LONG)],
  "retention.ms": [-1, whole(-1n, LONG)],
  "segment.bytes": [2 ** 30, whole(2n ** 20n, INT)],
  "segment.index.bytes": [10 * 2 ** 20, whole(4n, INT)],
  "segment.jitter.ms": [0, whole(0n, LONG)],
  "segment.ms": [7 * DAY_MS, whole(1n, LONG)],
  "unclean.leader.election.enable": [false, flag],
};

/** Every topic config, with its default. */
export const DEFAULTS: Configs = Object.fromEntries(
  Object.entries(TABLE).map(([name, [value]]) => [name, `${value}`]),
);

/** A config's value as Kafka reports it; `null` if the config or the value is not supported. */
export function canonical(name: string, value: string): string | null {
  if (!Object.hasOwn(TABLE, name) || value.length > MAX_VALUE_LENGTH) return null;
  return TABLE[name]![1](value.trim());
}

export function isList(name: string): boolean {
  return name === "cleanup.policy" || name.endsWith(".throttled.replicas");
}

export function itemsOf(value: string): string[] {
  return value.trim() === "" ? [] : value.split(",").map((item) => item.trim());
}

/**
 * Checks a batch of `bytes` against the configs that its topic sets. Timestamps count only if the
 * topic keeps them. @throws {KafkaError}
 */
export function checkBatch(
  configs: Configs,
  records: readonly KafkaRecord[],
  bytes: number,
  nowMs: number | null,
): void {
  const limit = (name: string) => Number(configs[name] ?? Infinity);
  const refuse = (code: number, what: string, name: string) =>
    new KafkaError(code, `${what}, and the topic has ${name}=${configs[name]}`);
  const BEFORE = "message.timestamp.before.max.ms";
  const AFTER = "message.timestamp.after.max.ms";
  const beforeMs = limit(BEFORE);
  const afterMs = limit(AFTER);
  const needsKey = configs["cleanup.policy"]?.includes("compact");
  let keyless: KafkaError | undefined;
  for (const { key, timestampMs } of records) {
    if (needsKey && key === null) {
      keyless ??= refuse(ErrorCode.INVALID_RECORD, "a record has no key", "cleanup.policy");
    } else if (nowMs !== null && timestampMs !== -1) {
      const name = nowMs - timestampMs > beforeMs ? BEFORE : timestampMs - nowMs > afterMs && AFTER;
      if (name) throw refuse(ErrorCode.INVALID_TIMESTAMP, `a timestamp is ${timestampMs}`, name);
    }
  }
  if (keyless !== undefined) throw keyless;
  if (bytes > limit("segment.bytes")) {
    throw refuse(ErrorCode.RECORD_LIST_TOO_LARGE, `the batch has ${bytes} bytes`, "segment.bytes");
  }
}
