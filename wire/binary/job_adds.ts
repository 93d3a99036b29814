// Plain adds and their receipts in binary (spec/jobs.md §6.1). A frame starts with a head: the JSON
// message without the members that change from frame to frame. Both sides remember the last head of
// a stream, so it is encoded and decoded once. Rule: both forms decode to the same message.

import { read16, read32, read64 } from "../big_endian.ts";
import { ByteWriter } from "../byte_writer.ts";
import { beginFrame, endFrame, HEADER_BYTES } from "../frame.ts";
import { decodeRequest } from "../json/json_decode.ts";
import { encodeMessage } from "../json/json_encode.ts";
import { malformed } from "../json/json_reader.ts";
import { JOB_LIMITS } from "../messages/job_limits.ts";
import type { Message } from "../messages/messages.ts";

/** Bit of `deno_features`: `deno.job_add` and `deno.job_added` may be binary. */
export const DENO_FEATURE_BINARY_ADDS = 0x08;
/** The first byte of such a frame's payload, with which no JSON begins. */
export const BINARY_ADD = 1;

const MAX_HEAD_BYTES = 4096;
/** The request id, the clock and the sequence number or count. */
const FIXED_BYTES = 20;

type Add = Extract<Message, { type: "deno.job_add" }>;
type Added = Extract<Message, { type: "deno.job_added" }>;

/** Encodes the messages of one stream: adds and receipts in binary if they are plain. */
export class AddWriter {
  #last: Add | Added | null = null;
  #head: Uint8Array = new Uint8Array(0);

  /** Appends the frame of any message. @throws {RangeError} as `encodeMessage` */
  readonly encode = (message: Message, out: ByteWriter): void => {
    const isPlain = message.type === "deno.job_add"
      ? message.sent_ms === undefined && message.jobs.every(hasOnlyPayload)
      : message.type === "deno.job_added" && areConsecutive(message);
    if (!isPlain) return encodeMessage(message, out);
    const plain = message as Add | Added;
    if (this.#last === null || !sharesHead(this.#last, plain)) {
      const head = headOf(plain);
      const frame = new ByteWriter();
      encodeMessage(head, frame);
      this.#last = head;
      this.#head = frame.written().slice(HEADER_BYTES);
    }
    if (this.#head.length > MAX_HEAD_BYTES) return encodeMessage(message, out);
    const start = beginFrame(out, 0);
    out.u8(BINARY_ADD);
    out.u16(this.#head.length);
    out.bytes(this.#head);
    out.u64(plain.request_id);
    if (plain.type === "deno.job_added") {
      out.u64(plain.clock_ms!);
      out.u32(plain.jobs.length);
      out.u64(plain.jobs[0]!.offset!);
    } else {
      out.u64n(0);
      out.u32(plain.sequence);
      for (const { payload } of plain.jobs) {
        out.u32(payload.length);
        out.bytes(payload);
      }
    }
    endFrame(out, start);
  };
}

/** Decodes the frames of one stream whose payload begins with `BINARY_ADD`. */
export class AddReader {
  #head: Uint8Array = new Uint8Array(0);
  #last: Message | null = null;

  /** The jobs' payloads are views of `payload`. @throws {WireError} `malformed` */
  decode(payload: Uint8Array): Add | Added {
    const fixed = 3 + read16(payload, 1);
    let at = fixed + FIXED_BYTES;
    if (at > payload.length || fixed > 3 + MAX_HEAD_BYTES) throw malformed("a truncated add");
    const head = this.#headIn(payload, fixed);
    const request_id = read64(payload, fixed);
    const number = read32(payload, fixed + 16);
    if (head.type === "deno.job_added" && at + 8 === payload.length && number <= JOB_LIMITS.batch) {
      const origin = head.jobs[0]?.origin;
      const jobs = [];
      for (let offset = read64(payload, at); jobs.length < number; offset++) {
        jobs.push(origin === undefined ? { offset } : { offset, origin });
      }
      return { ...head, request_id, jobs, clock_ms: read64(payload, fixed + 8) };
    }
    if (head.type !== "deno.job_add") throw malformed("neither an add nor its receipts");
    const jobs = [];
    while (at < payload.length) {
      const end = at + 4 + read32(payload, at);
      if (end > payload.length || jobs.length > JOB_LIMITS.batch) throw malformed("invalid jobs");
      jobs.push({ payload: payload.subarray(at + 4, at = end) });
    }
    return { ...head, request_id, sequence: number, jobs };
  }

  #headIn(payload: Uint8Array, end: number): Message {
    const head = this.#head;
    let isSame = this.#last !== null && head.length === end - 3;
    for (let at = 0; isSame && at < head.length; at++) isSame = head[at] === payload[3 + at];
    if (isSame) return this.#last!;
    const bytes = payload.slice(3, end);
    this.#last = decodeRequest(bytes);
    this.#head = bytes;
    return this.#last;
  }
}

function hasOnlyPayload(job: object): boolean {
  for (const name in job) {
    if (name !== "payload" && job[name as keyof object] !== undefined) return false;
  }
  return true;
}

function areConsecutive({ jobs, clock_ms }: Added): boolean {
  const { offset: first, origin } = jobs[0] ?? {};
  return first !== undefined && clock_ms !== undefined && jobs.length <= JOB_LIMITS.batch &&
    jobs.every((job, at) =>
      (job.duplicate ?? job.nonce) === undefined && job.origin === origin &&
      (at === 0 || job.offset === first + BigInt(at))
    );
}

function headOf(message: Add | Added): Add | Added {
  return message.type === "deno.job_add"
    ? { ...message, request_id: 0n, sequence: 0, jobs: [] }
    : { ...message, request_id: 0n, clock_ms: 0n, jobs: [{ ...message.jobs[0], offset: 0n }] };
}

function sharesHead(head: Add | Added, next: Add | Added): boolean {
  if (head.type === "deno.job_added") {
    return next.type === head.type && next.log_id === head.log_id &&
      next.jobs[0]!.origin === head.jobs[0]!.origin;
  }
  return next.type === head.type && next.producer === head.producer &&
    next.stream === head.stream && next.shard === head.shard && next.group === head.group &&
    next.namespace === head.namespace && next.tenant_id === head.tenant_id &&
    next.shards === head.shards && next.routing === head.routing && next.follows === head.follows;
}
