// Authentication and authorization errors (spec/auth.md §9.1, spec/controlplane.md §2.1). The
// reason determines status and code. Messages may be returned and logged, so they never contain any
// part of a token, a secret or a URL with credentials.

/** Stable reason for a refusal; also the label on the metric that counts refusals. */
export type RefusalReason =
  | "missing_token"
  | "malformed_token"
  | "invalid_token"
  | "tenant_mismatch"
  | "forbidden"
  | "refresh_refused"
  | "cannot_verify"
  /** The request is invalid, regardless of the caller. */
  | "bad_request"
  /** The tenant's state is inconsistent. */
  | "internal";

export interface RefusalAnswer {
  readonly status: 400 | 401 | 403 | 500 | 503;
  readonly code: "validation_error" | "unauthorized" | "forbidden" | "internal" | "cannot_verify";
}

const ANSWERS: Readonly<Record<RefusalReason, RefusalAnswer>> = {
  missing_token: { status: 401, code: "unauthorized" },
  malformed_token: { status: 401, code: "unauthorized" },
  invalid_token: { status: 401, code: "unauthorized" },
  tenant_mismatch: { status: 403, code: "forbidden" },
  forbidden: { status: 403, code: "forbidden" },
  refresh_refused: { status: 403, code: "forbidden" },
  cannot_verify: { status: 503, code: "cannot_verify" },
  bad_request: { status: 400, code: "validation_error" },
  internal: { status: 500, code: "internal" },
};

/** Thrown when a caller or a request is refused. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly reason: RefusalReason;
  readonly status: RefusalAnswer["status"];
  /** Stable error code in the response body. */
  readonly code: RefusalAnswer["code"];

  constructor(reason: RefusalReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
    this.status = ANSWERS[reason].status;
    this.code = ANSWERS[reason].code;
  }
}
