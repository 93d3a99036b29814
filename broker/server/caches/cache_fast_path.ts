// The fast path for common cache requests. A client's requests to one cache share a byte prefix, so
// it is compared instead of parsed, and the response is assembled from precomputed pieces. Any
// other request goes through the codec, with the same meaning (spec/wire.md §4.6).

import {
  base64Length,
  beginFrame,
  decodeBase64Into,
  decodedLength,
  encodeBase64,
  endFrame,
} from "@felix/wire";
import type { ByteWriter } from "@felix/wire";
import { RAW_PUT, RAW_PUT_HEAD_BYTES, rawValueOf } from "@felix/wire/internal";

const encoder = new TextEncoder();
/** The bytes of each request before its scope: the members that name the cache. */
const HEADS: Readonly<Record<QuickOperation, Uint8Array>> = {
  get: encoder.encode('{"type":"cache_get",'),
  put: encoder.encode('{"type":"cache_put",'),
  delete: encoder.encode('{"type":"cache_delete",'),
};
const VALUE_HEAD = encoder.encode('{"type":"cache_value",');
const ID_MEMBER = encoder.encode(',"request_id":');
const VERSION_MEMBER = encoder.encode(',"version":');
const VALUE_MEMBER = encoder.encode(',"value":');
const EMPTY_VALUE = encoder.encode(',"value":""');
const TTL_MEMBER = encoder.encode(',"ttl_ms":');
const RAW_END = encoder.encode(',"raw":true}');
const OK_PREFIX = encoder.encode('{"type":"cache_ok","request_id":');
const NULL = encoder.encode("null");
const QUOTE = 0x22;
const CLOSE = 0x7d;

/** The longest key on the fast path. With longer keys the codec's overhead no longer matters. */
const MAX_KEY_BYTES = 256;
/** Values above this size are decoded into their own buffer instead of the scratch buffer. */
const MAX_SCRATCH_BYTES = 64 * 1024;
/** Maximum digits of a request id that is guaranteed to be below 2^64. */
const MAX_ID_DIGITS = 19;
/** Maximum digits of a number that is guaranteed to be a safe integer. */
const SAFE_DIGITS = 15;
/** The quotes of a scope's three members, unless a name contains one. */
const SCOPE_QUOTES = 12;
/** Only so many bytes of a scope are hashed, since a request may have none that ends. */
const MAX_HASHED_BYTES = 1024;

/** The operations that the fast path handles. */
export type QuickOperation = "get" | "put" | "delete";

/** A request parsed by the fast path. It is used synchronously, so all streams share one. */
export class QuickRequest {
  /** Holds the decoded value of a put; the store copies it. */
  #scratch: Uint8Array = new Uint8Array(4096);

  operation: QuickOperation = "get";
  key = "";
  /** Byte range of the key in the payload. */
  keyStart = 0;
  keyEnd = 0;
  /** Byte range of the request id's digits in the payload. */
  idStart = 0;
  idEnd = 0;
  /** Whether a get accepts its value as plain bytes instead of base64. */
  acceptsRaw = false;
  /** The value of a put; valid until the next request. */
  value: Uint8Array | null = null;
  /** The TTL of a put; `null` if its value never expires. */
  ttlMs: number | null = null;

  /** A buffer for a value of `bytes` bytes. */
  room(bytes: number): Uint8Array {
    if (bytes > MAX_SCRATCH_BYTES) return new Uint8Array(bytes);
    if (bytes > this.#scratch.length) this.#scratch = new Uint8Array(MAX_SCRATCH_BYTES);
    return this.#scratch.subarray(0, bytes);
  }
}

/** The fast-path parser and encoder for one client's requests to one cache. */
export class QuickCache {
  /** What `scopeHashOf` returns for the requests to this cache. */
  readonly scopeHash: number;
  /** The bytes between the head of a request or response and its key. */
  readonly #scope: Uint8Array;

  /** Precomputes the bytes that name this cache. */
  constructor(tenant: string, namespace: string, cache: string) {
    const scope = `"tenant_id":${JSON.stringify(tenant)},"namespace":${JSON.stringify(namespace)}` +
      `,"cache":${JSON.stringify(cache)},"key":"`;
    this.#scope = encoder.encode(scope);
    this.scopeHash = hashScope(this.#scope, 0);
  }

  /** Parses a request into `into`. Returns `false` if the request must go through the codec. */
  read(payload: Uint8Array, into: QuickRequest): boolean {
    if (payload[0] === RAW_PUT) return this.#readRawPut(payload, into);
    const operation = likelyOperation(payload, 0);
    if (!this.#readPrefix(payload, 0, operation, into)) return false;
    if (!readKey(payload, into)) return false;
    if (operation === "put") return readPut(payload, into);
    if (!readId(payload, into.keyEnd + 1, into)) return false;
    const rest = payload.length - into.idEnd;
    into.acceptsRaw = operation === "get" && rest === RAW_END.length &&
      matches(payload, into.idEnd, RAW_END);
    return into.acceptsRaw || (rest === 1 && payload[into.idEnd] === CLOSE);
  }

  #readRawPut(payload: Uint8Array, into: QuickRequest): boolean {
    const value = rawValueOf(payload);
    if (value === null) return false;
    if (!this.#readPrefix(payload, RAW_PUT_HEAD_BYTES + value.length, "put", into)) return false;
    into.value = value;
    if (!readKey(payload, into)) return false;
    if (!matches(payload, into.keyEnd + 1, EMPTY_VALUE)) return false;
    if (!readId(payload, into.keyEnd + 1 + EMPTY_VALUE.length, into)) return false;
    return readTtl(payload, into) === into.idEnd;
  }

  /** Parses the JSON from `start` up to the key; `false` for another operation or cache. */
  #readPrefix(
    payload: Uint8Array,
    start: number,
    operation: QuickOperation,
    into: QuickRequest,
  ): boolean {
    const head = HEADS[operation];
    const scopeStart = start + head.length;
    if (!matches(payload, scopeStart, this.#scope) || !matches(payload, start, head)) return false;
    into.operation = operation;
    into.keyStart = scopeStart + this.#scope.length;
    return true;
  }

  requestId(payload: Uint8Array, { idStart, idEnd }: QuickRequest): bigint {
    let digits = "";
    for (let at = idStart; at < idEnd; at++) digits += String.fromCharCode(payload[at]!);
    return BigInt(digits);
  }

  /**
   * Appends the `cache_value` response to `request`, which was read from `payload`. `version` is
   * set for clients that support versions.
   */
  answerValue(
    out: ByteWriter,
    payload: Uint8Array,
    request: QuickRequest,
    value: Uint8Array | null,
    version: number | null = null,
  ): void {
    const mayBeRaw = request.acceptsRaw && request.idEnd - request.idStart <= SAFE_DIGITS;
    if (mayBeRaw && value !== null && version === null) {
      return answerRaw(out, payload, request, value);
    }
    const scope = this.#scope;
    const { keyStart, keyEnd } = request;
    const valueBytes = value === null ? 4 : base64Length(value.length) + 2;
    out.ensure(VALUE_HEAD.length + scope.length + (keyEnd - keyStart) + valueBytes + 96);
    const start = beginFrame(out, 0);
    const { buffer } = out;
    let at = copy(buffer, out.length, VALUE_HEAD, 0, VALUE_HEAD.length);
    at = copy(buffer, at, scope, 0, scope.length);
    at = copy(buffer, at, payload, keyStart, keyEnd + 1);
    at = copy(buffer, at, VALUE_MEMBER, 0, VALUE_MEMBER.length);
    if (value === null) at = copy(buffer, at, NULL, 0, 4);
    else {
      buffer[at++] = QUOTE;
      at = encodeBase64(value, buffer, at);
      buffer[at++] = QUOTE;
    }
    at = copy(buffer, at, ID_MEMBER, 0, ID_MEMBER.length);
    at = copy(buffer, at, payload, request.idStart, request.idEnd);
    if (version !== null) {
      at = copy(buffer, at, VERSION_MEMBER, 0, VERSION_MEMBER.length);
      at += encoder.encodeInto(String(version), buffer.subarray(at)).written;
    }
    buffer[at++] = CLOSE;
    out.length = at;
    endFrame(out, start);
  }

  /** Appends the `cache_ok` that answers `request`. */
  answerOk(out: ByteWriter, payload: Uint8Array, request: QuickRequest): void {
    out.ensure(OK_PREFIX.length + 64);
    const start = beginFrame(out, 0);
    const { buffer } = out;
    let at = copy(buffer, out.length, OK_PREFIX, 0, OK_PREFIX.length);
    at = copy(buffer, at, payload, request.idStart, request.idEnd);
    buffer[at++] = CLOSE;
    out.length = at;
    endFrame(out, start);
  }
}

/**
 * A hash of the bytes that name a request's cache; `null` unless the request is a get, put or
 * delete. It only selects a `QuickCache`, whose `read` compares the bytes.
 */
export function scopeHashOf(payload: Uint8Array): number | null {
  const value = payload[0] === RAW_PUT ? rawValueOf(payload) : null;
  const start = value === null ? 0 : RAW_PUT_HEAD_BYTES + value.length;
  const head = HEADS[likelyOperation(payload, start)];
  return matches(payload, start, head) ? hashScope(payload, start + head.length) : null;
}

/** FNV-1a of the scope at `start`, cut to 30 bits, which a `Map` holds without an allocation. */
function hashScope(bytes: Uint8Array, start: number): number {
  const limit = Math.min(bytes.length, start + MAX_HASHED_BYTES);
  let hash = 0x811c9dc5 | 0;
  let quotes = 0;
  for (let at = start; at < limit && quotes < SCOPE_QUOTES; at++) {
    const byte = bytes[at]!;
    if (byte === QUOTE) quotes++;
    hash = Math.imul(hash ^ byte, 0x01000193);
  }
  return hash >>> 2;
}

/** The only operation that the JSON at `start` can be. */
function likelyOperation(payload: Uint8Array, start: number): QuickOperation {
  // Byte 15 is the first letter of the operation, as in `{"type":"cache_get"`.
  const letter = payload[start + 15];
  return letter === 0x67 ? "get" : letter === 0x70 ? "put" : "delete";
}

/** Appends a raw response: a zero byte (never the start of JSON), the request id and the value. */
function answerRaw(
  out: ByteWriter,
  payload: Uint8Array,
  { idStart, idEnd }: QuickRequest,
  value: Uint8Array,
): void {
  const start = beginFrame(out, 0);
  out.u8(0);
  out.u64n(integerAt(payload, idStart, idEnd));
  out.bytes(value);
  endFrame(out, start);
}

/** Parses a key up to its closing quote; `false` unless it is plain ASCII without escapes. */
function readKey(payload: Uint8Array, into: QuickRequest): boolean {
  let key = "";
  const { keyStart } = into;
  const limit = Math.min(payload.length, keyStart + MAX_KEY_BYTES);
  for (let at = keyStart; at < limit; at++) {
    const byte = payload[at]!;
    if (byte === QUOTE) {
      into.key = key;
      into.keyEnd = at;
      return true;
    }
    if (byte < 0x20 || byte >= 0x7f || byte === 0x5c) return false;
    key += String.fromCharCode(byte);
  }
  return false;
}

function readPut(payload: Uint8Array, into: QuickRequest): boolean {
  const start = into.keyEnd + 1 + VALUE_MEMBER.length + 1;
  const quoted = matches(payload, into.keyEnd + 1, VALUE_MEMBER) && payload[start - 1] === QUOTE;
  if (!quoted) return false;
  // Scan from the end, to skip the long value.
  let at = readTtl(payload, into);
  if (at === null) return false;
  into.idEnd = at;
  while (isDigit(payload[at - 1])) at--;
  into.idStart = at;
  const end = at - ID_MEMBER.length - 1;
  if (!isId(payload, into) || end < start || payload[end] !== QUOTE) return false;
  if (!matches(payload, end + 1, ID_MEMBER)) return false;
  const bytes = decodedLength(payload, start, end);
  if (bytes < 0) return false;
  into.value = into.room(bytes);
  return decodeBase64Into(payload, start, end, into.value);
}

/**
 * Parses the member `ttl_ms` that ends a put, and returns where it starts; `null` unless it is
 * `null` or a safe integer.
 */
function readTtl(payload: Uint8Array, into: QuickRequest): number | null {
  const end = payload.length - 1;
  if (payload[end] !== CLOSE) return null;
  let start = end;
  if (matches(payload, end - NULL.length, NULL)) {
    start -= NULL.length;
    into.ttlMs = null;
  } else {
    while (isDigit(payload[start - 1])) start--;
    if (!isInteger(payload, start, end, SAFE_DIGITS)) return null;
    into.ttlMs = integerAt(payload, start, end);
  }
  const memberStart = start - TTL_MEMBER.length;
  return matches(payload, memberStart, TTL_MEMBER) ? memberStart : null;
}

function readId(payload: Uint8Array, at: number, into: QuickRequest): boolean {
  if (!matches(payload, at, ID_MEMBER)) return false;
  into.idStart = at + ID_MEMBER.length;
  let end = into.idStart;
  while (isDigit(payload[end])) end++;
  into.idEnd = end;
  return isId(payload, into);
}

function isId(payload: Uint8Array, { idStart, idEnd }: QuickRequest): boolean {
  return isInteger(payload, idStart, idEnd, MAX_ID_DIGITS);
}

/** Whether a range of digits is a JSON number of at most `maxDigits`. */
function isInteger(payload: Uint8Array, start: number, end: number, maxDigits: number): boolean {
  const digits = end - start;
  return digits === 1 || (digits > 1 && digits <= maxDigits && payload[start] !== 0x30);
}

/** The value of a range of at most `SAFE_DIGITS` digits. */
function integerAt(payload: Uint8Array, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at++) value = value * 10 + (payload[at]! - 0x30);
  return value;
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= 0x30 && byte <= 0x39;
}

function matches(bytes: Uint8Array, at: number, wanted: Uint8Array): boolean {
  if (at + wanted.length > bytes.length) return false;
  for (let index = wanted.length - 1; index >= 0; index--) {
    if (bytes[at + index] !== wanted[index]) return false;
  }
  return true;
}

/** Copies a few bytes. For short ranges a loop is cheaper than `subarray` and `set`. */
function copy(
  into: Uint8Array,
  at: number,
  from: Uint8Array,
  start: number,
  end: number,
): number {
  for (let index = start; index < end; index++) into[at++] = from[index]!;
  return at;
}
