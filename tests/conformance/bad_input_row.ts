// One row of the bad-input table for bidirectional streams (spec/wire.md §10): the `auth` offer,
// the bytes sent, the expected response, and whether the stream stays open.

import type { Offer } from "./raw_client.ts";

/** The expected response: a JSON message (listed members only), or a failed ack. */
export type Expected =
  | { readonly json: Readonly<Record<string, unknown>> }
  | { readonly ack: Readonly<Record<string, unknown>> };

export interface BadInputRow {
  readonly name: string;
  /** What a preceding `auth` frame offers; default `FULL_OFFER`. `null` sends no `auth`. */
  readonly offer?: Offer | null;
  readonly send: Uint8Array;
  /** Whether to close the sending side of the stream after `send`. */
  readonly finish?: true;
  /** The only response; by default there is none. */
  readonly answer?: Expected;
  readonly then: "continues" | "ends";
}

/** An `error` as sent to a client that negotiated error codes. */
export const error = (message: string, code: string, retry = "fatal"): Expected => ({
  json: { type: "error", message, code, retry },
});
/** An `error` as sent to a client without error codes. */
export const plainError = (message: string): Expected => ({
  json: { type: "error", message, code: undefined, retry: undefined },
});
/** An `error` for an invalid request, with any message. */
export const invalid: Expected = {
  json: { type: "error", code: "invalid_request", retry: "fatal" },
};
