// A stored record's key and headers as applications see them. Brokers put a stamp in the first
// header of a job and of a record from a Kafka producer. Rule: a stamp is never among the headers,
// because a publish that carried it would be refused.

import { decodeRecordBlock, JOB_STAMP_HEADER } from "@felix/wire";
import type { RecordBlock } from "@felix/wire";

const KAFKA_STAMP_HEADER = "felix.kafka";
/** Flags, then the timestamp. A bitmap of null header values may follow; they read as empty. */
const KAFKA_STAMP_BYTES = 9;
const NULL_VALUE = 1;

/** A block without its stamp, and what a Kafka stamp held. */
export interface StoredBlock extends RecordBlock {
  readonly producerTime?: Date;
  readonly isNull?: boolean;
}

/** Decodes a record's block, if it has one. */
export function storedBlock(bytes: Uint8Array | undefined): StoredBlock {
  if (bytes === undefined) return { headers: [] };
  const block = decodeRecordBlock(bytes);
  const [first] = block.headers;
  if (first?.name !== JOB_STAMP_HEADER && first?.name !== KAFKA_STAMP_HEADER) return block;
  const visible = { ...block, headers: block.headers.slice(1) };
  const { name, value } = first;
  if (name === JOB_STAMP_HEADER || value.length < KAFKA_STAMP_BYTES) return visible;
  const timeMs = Number(new DataView(value.buffer, value.byteOffset).getBigInt64(1));
  const producerTime = new Date(timeMs);
  // Kafka's -1 means that there is no timestamp, and it allows times that a `Date` cannot hold.
  const time = timeMs === -1 || Number.isNaN(producerTime.getTime()) ? {} : { producerTime };
  return { ...visible, ...time, isNull: (value[0]! & NULL_VALUE) !== 0 };
}
