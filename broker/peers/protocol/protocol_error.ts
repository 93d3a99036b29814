// The error for invalid bytes from a peer or a message that cannot be encoded. `code` determines
// what happens to the stream (spec/replication.md §2).

export type ProtocolErrorCode =
  /** Invalid frame header; the connection is closed. */
  | "not_a_frame"
  /** The body exceeds the limit; the connection is closed. */
  | "too_large"
  /** A body that does not decode: the request is answered and its stream ends. */
  | "malformed"
  /** Records were corrupted in transit; the request gets an error and is resent. */
  | "checksum"
  /** An outgoing message violates a protocol limit. */
  | "not_sendable";

/** Bytes that cannot be read, or a message that cannot be written. */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";

  constructor(readonly code: ProtocolErrorCode, message: string) {
    super(message);
  }
}

export function malformed(what: string): ProtocolError {
  return new ProtocolError("malformed", what);
}
