// Parses an unverified JWT into header, payload and signature (RFC 7515 §7.1). Only the canonical
// encoding is accepted, and error messages never include token contents.

/** Maximum token length, in characters. */
export const MAX_TOKEN_LENGTH = 65_536;

/** Creates the error for a malformed token. */
export type RefuseToken = (what: string) => Error;

/** The parts of a token, not yet verified. */
export interface TokenParts {
  readonly header: Readonly<Record<string, unknown>>;
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

/** Splits a token; throws the error from `refuse` if it is malformed. */
export function splitToken(token: string, refuse: RefuseToken): TokenParts {
  const [header = "", payload = "", signature = "", ...more] = token.split(".", 4);
  if (payload === "" || more.length > 0) throw refuse("it does not have three parts");
  return {
    header: readTokenPart(decode(header, refuse), refuse),
    payload: decode(payload, refuse),
    signature: decode(signature, refuse),
  };
}

/** Parses a token part as a JSON object; throws the error from `refuse` otherwise. */
export function readTokenPart(bytes: Uint8Array, refuse: RefuseToken): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    throw refuse("a part of it is not JSON");
  }
  if (!isRecord(value)) throw refuse("a part of it is not a JSON object");
  return value;
}

/** Whether `value` is a JSON object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether `value` is a time in whole seconds. */
export function isSeconds(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Strict base64url without padding. */
function decode(segment: string, refuse: RefuseToken): Uint8Array {
  let bytes: Uint8Array;
  try {
    bytes = Uint8Array.fromBase64(segment, { alphabet: "base64url", lastChunkHandling: "loose" });
  } catch {
    throw refuse("a part of it is not base64url");
  }
  if (bytes.toBase64({ alphabet: "base64url", omitPadding: true }) !== segment) {
    throw refuse("a part of it is not canonical base64url");
  }
  return bytes;
}
