/**
 * The Kafka protocol without I/O: messages, record batches and the consumer group state machine.
 *
 * @module
 */

export { ErrorCode, KafkaError } from "./errors.ts";
export {
  API_VERSIONS,
  type ApiName,
  type ApiVersionRange,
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
  type RequestHeader,
} from "./messages/codec.ts";
export { Frames } from "./messages/frames.ts";
export {
  type KafkaHeader,
  type KafkaRecord,
  NO_HEADERS,
  type RecordBatch,
} from "./records/batch.ts";
export {
  decodeBatches,
  decodeFetched,
  type FetchedRecord,
  RECORD_COST_BYTES,
} from "./records/batch_reader.ts";
export { type BatchContent, BatchWriter, encodeBatch } from "./records/batch_writer.ts";
export type { DecodeBudget } from "./records/budget.ts";
export {
  ConsumerGroup,
  type GroupDescription,
  type GroupLimits,
  type GroupOptions,
  type GroupState,
  type JoiningClient,
} from "./groups/consumer_group.ts";
export type { JoinResponder, SyncResponder } from "./groups/member.ts";
export {
  type CommittedOffset,
  decodeCommittedOffset,
  decodeGroupSnapshot,
  encodeCommittedOffset,
  encodeGroupSnapshot,
  type GroupProtocol,
  type GroupSnapshot,
  type MemberSnapshot,
} from "./groups/stored.ts";
