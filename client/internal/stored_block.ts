// A stored record's key and headers as applications see them. Brokers put their own metadata (a
// stamp) in the first header of a job or of a record from a Kafka producer. The stamp is hidden
// from applications, because brokers reject a publish that contains one.

import { decodeRecordBlock, JOB_STAMP_HEADER } from "@felix/wire";
import type { RecordBlock } from "@felix/wire";
import { fromJson, fromUtf8 } from "./bytes.ts";

/** The headers that a broker may put after a job's stamp, in their order. */
const JOB_HEADERS = ["felix.deno.terms", "felix.deno.values"];
const KAFKA_STAMP_HEADER = "felix.kafka";
/**
 * Size of the broker's header (stamp) on a Kafka record: flags, then the timestamp. A bitmap of
 * null header values may follow; such values are read as empty.
 */
const KAFKA_STAMP_BYTES = 9;
const NULL_VALUE = 1;
/** The first byte of a block whose key follows, after a length of four bytes. */
const HAS_KEY = 1;
const SHORT_KEY_BYTES = 64;

/** A record's key and headers without the broker's stamp, plus the fields of a Kafka stamp. */
export interface StoredBlock extends RecordBlock {
  readonly producerTime?: Date;
  readonly isNull?: boolean;
}

/** Decodes a record's encoded key and headers (its block), if it has any. */
export function storedBlock(bytes: Uint8Array | undefined): StoredBlock {
  if (bytes === undefined) return { headers: [] };
  const block = decodeRecordBlock(bytes);
  const [first] = block.headers;
  if (first?.name !== JOB_STAMP_HEADER && first?.name !== KAFKA_STAMP_HEADER) return block;
  let hidden = 1;
  for (const name of JOB_HEADERS) if (block.headers[hidden]?.name === name) hidden++;
  const visible = { ...block, headers: block.headers.slice(hidden) };
  const { name, value } = first;
  if (name === JOB_STAMP_HEADER || value.length < KAFKA_STAMP_BYTES) return visible;
  const timeMs = Number(new DataView(value.buffer, value.byteOffset).getBigInt64(1));
  const producerTime = new Date(timeMs);
  // Omit the time if it is -1 (Kafka's "no timestamp") or beyond the range of a `Date`.
  const time = timeMs === -1 || Number.isNaN(producerTime.getTime()) ? {} : { producerTime };
  return { ...visible, ...time, isNull: (value[0]! & NULL_VALUE) !== 0 };
}

/** The key in a record's block as text, if it has one. */
export function subjectIn(bytes: Uint8Array | undefined): string | undefined {
  if (bytes?.[0] !== HAS_KEY) return undefined;
  // V8 keeps a small array on its heap, and must move it for a view or a `TextDecoder`. That costs
  // several times as much as this loop.
  const length = (bytes[1]! << 24 | bytes[2]! << 16 | bytes[3]! << 8 | bytes[4]!) >>> 0;
  if (length <= SHORT_KEY_BYTES) {
    const codes: number[] = [];
    for (let at = 5; at < 5 + length && bytes[at]! < 0x80; at++) codes.push(bytes[at]!);
    if (codes.length === length) return String.fromCharCode(...codes);
  }
  return fromUtf8(decodeRecordBlock(bytes).key!);
}

/** What a record's methods read. */
interface RecordContent {
  readonly payload: Uint8Array;
  readonly headers: readonly (readonly [name: string, value: Uint8Array])[];
}

/** The methods that read a record's content as text. */
interface RecordReaders {
  header(name: string): string | undefined;
  text(): string;
  json<T = unknown>(): T;
}

/** Gives `record` its methods, and returns it. */
export function withReaders<Fields extends RecordContent>(record: Fields): Fields & RecordReaders {
  const { payload, headers } = record;
  const readable = record as Fields & RecordReaders;
  readable.header = (wanted) => {
    const found = headers.findLast(([name]) => name === wanted);
    return found && fromUtf8(found[1]);
  };
  readable.text = () => fromUtf8(payload);
  readable.json = <T>() => fromJson(payload) as T;
  return readable;
}
