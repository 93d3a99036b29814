// The error thrown for invalid input bytes. The caller decides what happens to the stream
// (spec/wire.md §10).

/** What is wrong with the bytes (spec/wire.md §11). */
export type WireErrorCode =
  | "invalid_magic"
  | "unsupported_version"
  | "unknown_flags"
  | "too_large"
  | "incomplete"
  | "malformed"
  | "malformed_body";

/** Fields recovered from an invalid payload. */
export interface WireErrorDetail {
  /** Request id of an acked publish whose prefix was readable (`malformed_body`). */
  readonly requestId?: bigint;
  /** Ack mode of an acked publish whose prefix was readable (`malformed_body`). */
  readonly ackMode?: 1 | 2;
  /** A JSON message of a type that this version does not know. */
  readonly unknownType?: { readonly requestType: string; readonly requestId?: bigint };
}

/** A decoding failure. `code` is stable; `message` is human-readable. */
export class WireError extends Error {
  /** Name of the class. */
  override readonly name = "WireError";
  /** Request id of an acked publish whose prefix was readable (`malformed_body`). */
  readonly requestId: bigint | undefined;
  /** Ack mode of an acked publish whose prefix was readable (`malformed_body`). */
  readonly ackMode: 1 | 2 | undefined;
  /** The type and request id of a JSON message whose type this version does not know. */
  readonly unknownType: WireErrorDetail["unknownType"];

  /** `detail` holds the fields that were read before the failure. */
  constructor(readonly code: WireErrorCode, message: string, detail: WireErrorDetail = {}) {
    super(message);
    this.requestId = detail.requestId;
    this.ackMode = detail.ackMode;
    this.unknownType = detail.unknownType;
  }
}
