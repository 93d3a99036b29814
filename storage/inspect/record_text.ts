// Formats a record as a line of text or JSON. Control characters in a payload never reach the
// terminal, and shortened text ends in an ellipsis.

import { RecordKind } from "../format/record.ts";
import type { LogRecord } from "../format/record.ts";

/** Maximum payload characters in a line of text. */
const MAX_PAYLOAD_CHARACTERS = 80;
/** Payload bytes to decode for a line: enough for one character more than the line can show. */
const MAX_PREVIEW_BYTES = 4 * (MAX_PAYLOAD_CHARACTERS + 1);

const KIND_NAMES: Readonly<Record<RecordKind, string>> = {
  [RecordKind.plain]: "plain",
  [RecordKind.batchStart]: "batch-start",
  [RecordKind.batchContinuation]: "batch-continuation",
  [RecordKind.generationStart]: "generation-start",
  [RecordKind.commit]: "commit",
  [RecordKind.trim]: "trim",
};

/** Formats offset, time, kind, size and payload. The payload is text if printable, else hex. */
export function recordLine(record: LogRecord): string {
  const { offset, timestampMicros, kind, tag, payload } = record;
  const batch = tag === null
    ? ""
    : ` producer=${tag.producerId} sequence=${tag.sequence} length=${tag.length}`;
  const size = `${payload.length} B`;
  const head = `${offset}  ${isoTime(timestampMicros)}  ${KIND_NAMES[kind]}${batch}  ${size}`;
  return payload.length === 0 ? head : `${head}  ${preview(payload)}`;
}

/** The whole record as a JSON object; producer and sequence are strings, as they have 64 bits. */
export function recordJson(record: LogRecord): string {
  const { offset, timestampMicros, kind, tag, payload, extension } = record;
  const text = decode(payload);
  const readable = text !== null && !/\p{C}/u.test(text.replace(/[\t\r\n]/g, ""));
  return JSON.stringify({
    offset,
    time: isoTime(timestampMicros),
    timestampMicros,
    kind: KIND_NAMES[kind],
    ...(tag === null ? {} : {
      producerId: String(tag.producerId),
      sequence: String(tag.sequence),
      batchLength: tag.length,
    }),
    ...(extension === undefined ? {} : { extensionHex: extension.toHex() }),
    bytes: payload.length,
    ...(readable ? { text } : { hex: payload.toHex() }),
  });
}

/** Formats a time in microseconds as ISO 8601, or as a plain number if it is out of range. */
function isoTime(micros: number): string {
  const date = new Date(Math.floor(micros / 1000));
  if (Number.isNaN(date.getTime())) return `${micros}us`;
  const rest = String(micros % 1000).padStart(3, "0");
  return date.toISOString().replace("Z", `${rest}Z`);
}

function preview(payload: Uint8Array): string {
  return cut(printable(payload) ?? payload.subarray(0, MAX_PAYLOAD_CHARACTERS).toHex());
}

/** The start of a payload as text; `null` if it is not printable. */
function printable(payload: Uint8Array): string | null {
  const whole = payload.length <= MAX_PREVIEW_BYTES;
  const text = decode(payload.subarray(0, MAX_PREVIEW_BYTES), !whole);
  return text === null || /[\p{C}\p{Zl}\p{Zp}]/u.test(text) ? null : text;
}

const DECODING = { fatal: true, ignoreBOM: true };
const decoder = new TextDecoder("utf-8", DECODING);

/** Decodes UTF-8; `null` if invalid. With `partial`, an incomplete last character is dropped. */
function decode(bytes: Uint8Array, partial = false): string | null {
  try {
    // Use a new decoder for `partial`: it buffers the incomplete character and cannot be reused.
    return partial
      ? new TextDecoder("utf-8", DECODING).decode(bytes, { stream: true })
      : decoder.decode(bytes);
  } catch {
    return null;
  }
}

function cut(text: string): string {
  if (text.length <= MAX_PAYLOAD_CHARACTERS) return text;
  // A character is at most two UTF-16 code units, so this slice suffices to detect excess length.
  const characters = [...text.slice(0, 2 * (MAX_PAYLOAD_CHARACTERS + 1))];
  if (characters.length <= MAX_PAYLOAD_CHARACTERS) return text;
  return `${characters.slice(0, MAX_PAYLOAD_CHARACTERS - 1).join("")}\u2026`;
}
