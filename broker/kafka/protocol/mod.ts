/**
 * The Kafka protocol without I/O: messages, record batches and the consumer group state machine.
 *
 * @module
 */

export { ErrorCode, KafkaError } from "./errors.ts";
export {
  API_VERSIONS,
  type ApiName,
  type DecodedResponse,
  type PartialRequest,
  type Request,
  type Response,
} from "./messages/apis.ts";
export {
  type AnyRequest,
  decodeHeader,
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  MAX_REQUEST_ELEMENTS,
} from "./messages/codec.ts";
export { Frames } from "./messages/frames.ts";
export {
  type KafkaHeader,
  type KafkaRecord,
  NO_HEADERS,
  type RecordBatch,
} from "./records/batch.ts";
export { decodeBatches, decodeFetched, RECORD_COST_BYTES } from "./records/batch_reader.ts";
export { type BatchContent, BatchWriter, encodeBatch } from "./records/batch_writer.ts";
export { ConsumerGroup, type GroupLimits } from "./groups/consumer_group.ts";
export {
  type CommittedOffset,
  decodeCommittedOffset,
  decodeGroupSnapshot,
  encodeCommittedOffset,
  encodeGroupSnapshot,
  type GroupSnapshot,
} from "./groups/stored.ts";
