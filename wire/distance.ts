// What this implementation adds to the protocol for long and slow links: adds and cache requests
// that do not wait for each other's responses (spec/jobs.md §3, spec/wire.md §4.6), and reports
// that an upload is moving (spec/wire.md §3).

import type { ByteWriter } from "./byte_writer.ts";
import { beginFrame, endFrame } from "./frame.ts";

/** Bit of `deno_features`: an add may have `follows`. */
export const DENO_FEATURE_PIPELINED_ADDS = 0x10;
/** Bit of `deno_features`: the broker reports progress while a frame arrives slowly. */
export const DENO_FEATURE_UPLOAD_PROGRESS = 0x20;
/**
 * Bit of `deno_features`: a request on a key may have `follows`, and a clear `first` and `keep`.
 */
export const DENO_FEATURE_KEY_ORDER = 0x80;
/** Bit of `deno_features`: touches keep their order, and forwarded cache calls are reported. */
export const DENO_FEATURE_CALL_ORDER = 0x400;
/** Bit of `deno_features`: a cache response waits only for the earlier ones on its key. */
export const DENO_FEATURE_ANSWERS_BY_KEY = 0x4000;
/** The whole payload of a frame that reports an upload's progress. It answers no request. */
const UPLOAD_PROGRESS = 2;

/** Appends a frame that reports an upload's progress. */
export function encodeUploadProgress(out: ByteWriter): void {
  const start = beginFrame(out, 0);
  out.u8(UPLOAD_PROGRESS);
  endFrame(out, start);
}

/** Whether a frame reports an upload's progress. */
export function isUploadProgress(flags: number, payload: Uint8Array): boolean {
  return payload.length === 1 && flags === 0 && payload[0] === UPLOAD_PROGRESS;
}
