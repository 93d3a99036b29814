// Checks the reserved headers of a conditional publish, with which a stream mirror copies Kafka
// records (spec/kafka.md §4). Rule: `felix.kafka` is accepted only as a Kafka producer could have
// caused it in that stream, and no other reserved header is accepted.

import { decodeRecordBlock, RESERVED_HEADER_PREFIX } from "@felix/wire";
import type { PublishIfMessage, RecordBlock, RecordHeader } from "@felix/wire";
import { KAFKA_STAMP } from "@felix/wire/internal";
import type { KafkaSettings } from "../../catalog/catalog_file.ts";
import { REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

const NO_TIMESTAMP = -1;

/** Why the reserved headers in the well-formed blocks of a publish are refused, or `null`. */
export function reservedHeaderRefusal(
  { payloads, blocks = [] }: Pick<PublishIfMessage, "payloads" | "blocks">,
  settings: KafkaSettings,
  nowMs: number,
): Refusal | null {
  for (const [index, bytes] of blocks.entries()) {
    const block = decodeRecordBlock(bytes);
    const [first, ...others] = block.headers;
    if (others.some(isReserved)) return REFUSAL.reservedHeader;
    if (first === undefined || !isReserved(first)) continue;
    if (first.name !== KAFKA_STAMP.name) return REFUSAL.reservedHeader;
    const problem = formProblem(first.value, others, payloads[index]?.length ?? 0);
    if (problem !== null) return refusal("kafka_header", problem);
    const refused = settingsRefusal(first.value, block, settings, nowMs);
    if (refused !== null) return refused;
  }
  return null;
}

function isReserved({ name }: RecordHeader): boolean {
  return name.startsWith(RESERVED_HEADER_PREFIX);
}

function refusal(reason: string, problem: string): Refusal {
  return { code: "invalid_request", reason, message: `a \`felix.kafka\` header ${problem}` };
}

/** Why no Kafka record has this stamp before `headers`; `null` if one could. */
function formProblem(
  stamp: Uint8Array,
  headers: readonly RecordHeader[],
  payloadBytes: number,
): string | null {
  if (stamp.length < KAFKA_STAMP.bytes) return "is too short";
  const flags = stamp[0] ?? 0;
  if (flags > (KAFKA_STAMP.nullValue | KAFKA_STAMP.appendTime)) return "has an unknown flag";
  const isNull = (flags & KAFKA_STAMP.nullValue) !== 0;
  if (isNull && payloadBytes > 0) return "marks a record with a payload as null";
  const bitmap = stamp.subarray(KAFKA_STAMP.bytes);
  if (bitmap.length === 0) return null;
  if (bitmap.length !== Math.ceil(headers.length / 8) || bitmap.every((byte) => byte === 0)) {
    return "has a malformed list of null headers";
  }
  for (let index = 0; index < 8 * bitmap.length; index++) {
    const isMarked = ((bitmap[index >> 3] ?? 0) & (1 << (index & 7))) !== 0;
    if (isMarked && headers[index]?.value.length !== 0) {
      return "marks a header as null that is missing or has a value";
    }
  }
  return null;
}

/** Why the stream's settings would have refused or changed the Kafka record, or `null`. */
function settingsRefusal(
  stamp: Uint8Array,
  { key }: RecordBlock,
  { kafka_timestamp_type: type, kafka_configs: configs }: KafkaSettings,
  nowMs: number,
): Refusal | null {
  const hasAppendTime = ((stamp[0] ?? 0) & KAFKA_STAMP.appendTime) !== 0;
  if (hasAppendTime !== (type === "LogAppendTime")) {
    const problem = `does not fit the stream's timestamp type, ${type ?? "CreateTime"}`;
    return refusal("kafka_timestamp_type", problem);
  }
  if (key === undefined && configs?.["cleanup.policy"]?.includes("compact")) {
    return refusal("kafka_config", "is on a record without a key, and the stream is compacted");
  }
  const timestampMs = Number(new DataView(stamp.buffer, stamp.byteOffset).getBigInt64(1));
  if (hasAppendTime || timestampMs === NO_TIMESTAMP) return null;
  const limit = `message.timestamp.${timestampMs < nowMs ? "before" : "after"}.max.ms`;
  if (Math.abs(nowMs - timestampMs) <= Number(configs?.[limit] ?? Infinity)) return null;
  return refusal("kafka_config", `has the timestamp ${timestampMs}, beyond the stream's ${limit}`);
}
