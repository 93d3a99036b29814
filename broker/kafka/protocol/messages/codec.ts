// Requests and responses with their headers, in both directions. Decoders take a frame without its
// length prefix; encoders include the prefix.

import { ErrorCode, KafkaError } from "../errors.ts";
import {
  type Api,
  type ApiName,
  APIS,
  type DecodedResponse,
  type PartialRequest,
  type Request,
  type Response,
} from "./apis.ts";
import { MessageReader } from "./reader.ts";
import { concatenate, MessageWriter } from "./writer.ts";

/** Maximum array elements in one request; a decoded element is far larger than its encoding. */
export const MAX_REQUEST_ELEMENTS = 100_000;

const HEADER_BYTES = 8;
const BY_KEY: ReadonlyMap<number, Api> = new Map(APIS.map((api) => [api.apiKey, api]));
const BY_NAME: ReadonlyMap<ApiName, Api> = new Map(APIS.map((api) => [api.name, api]));

/** The start of a request header, which is the same in every version. */
export interface RequestHeader {
  /** The number of the request type. */
  readonly apiKey: number;
  /** The version of the request and of its response. */
  readonly apiVersion: number;
  /** The id that the response must echo. */
  readonly correlationId: number;
}

/** A decoded request of any type; `api` discriminates. A null client id is empty. */
export type AnyRequest = {
  [A in ApiName]: {
    readonly api: A;
    readonly version: number;
    readonly correlationId: number;
    readonly clientId: string;
    readonly body: Request<A>;
  };
}[ApiName];

/** Reads the header of any request, supported or not. Throws `KafkaError` if it is truncated. */
export function decodeHeader(frame: Uint8Array): RequestHeader {
  const reader = new MessageReader(frame, 0, false);
  return { apiKey: reader.int16(), apiVersion: reader.int16(), correlationId: reader.int32() };
}

/**
 * Decodes a request, or returns `undefined` if its key or version is not supported. Byte fields are
 * views of `frame`. Bytes after the body are ignored, as Kafka ignores them.
 *
 * @throws {KafkaError} `INVALID_REQUEST` if it is malformed or has too many array elements.
 */
export function decodeRequest(frame: Uint8Array): AnyRequest | undefined {
  const { apiKey, apiVersion: version, correlationId } = decodeHeader(frame);
  const api = BY_KEY.get(apiKey);
  if (api === undefined || version < api.minVersion || version > api.maxVersion) return undefined;
  const reader = new MessageReader(
    frame,
    version,
    version >= api.flexibleFrom,
    MAX_REQUEST_ELEMENTS,
  );
  reader.skip(HEADER_BYTES);
  const clientId = reader.clientId();
  reader.skipTaggedFields();
  const body = reader.structure(api.request);
  return { api: api.name, version, correlationId, clientId, body } as AnyRequest;
}

/**
 * Encodes a response as chunks to write in order. Large byte fields are not copied.
 *
 * @throws {KafkaError} if the version is not supported or a string exceeds 32,767 bytes.
 */
export function encodeResponse<A extends ApiName>(
  name: A,
  version: number,
  correlationId: number,
  body: Response<A>,
): Uint8Array[] {
  const api = offered(name, version);
  const writer = new MessageWriter(version, version >= api.flexibleFrom);
  writer.int32(0);
  writer.int32(correlationId);
  // A client must be able to read this header before it knows the broker's versions.
  if (name !== "ApiVersions") writer.noTaggedFields();
  writer.structure(api.response, body);
  return writer.finishFrame();
}

/** Encodes a request as a client does. Throws like {@linkcode encodeResponse}. */
export function encodeRequest<A extends ApiName>(
  name: A,
  version: number,
  correlationId: number,
  clientId: string,
  body: PartialRequest<A>,
): Uint8Array {
  const api = offered(name, version);
  const writer = new MessageWriter(version, version >= api.flexibleFrom);
  writer.int32(0);
  writer.int16(api.apiKey);
  writer.int16(version);
  writer.int32(correlationId);
  writer.clientId(clientId);
  writer.noTaggedFields();
  writer.structure(api.request, body);
  return concatenate(writer.finishFrame());
}

/** Decodes a response as a client does. Throws `KafkaError` if it is malformed. */
export function decodeResponse<A extends ApiName>(
  name: A,
  version: number,
  frame: Uint8Array,
): { correlationId: number; body: DecodedResponse<A> } {
  const api = offered(name, version);
  const reader = new MessageReader(frame, version, version >= api.flexibleFrom);
  const correlationId = reader.int32();
  if (name !== "ApiVersions") reader.skipTaggedFields();
  return { correlationId, body: reader.structure(api.response) as DecodedResponse<A> };
}

function offered(name: ApiName, version: number): Api {
  const api = BY_NAME.get(name)!;
  if (version >= api.minVersion && version <= api.maxVersion) return api;
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${name} version ${version} is not offered`);
}
