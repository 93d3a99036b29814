// Splits chunked input into records: one per line, or one in total. Batches are bounded, so no
// input produces a frame that a broker rejects.

import { usageError } from "../flags.ts";
import { joinBytes, size } from "../output/text.ts";

/** Maximum records per batch. */
const BATCH_RECORDS = 1000;
/** Maximum line length, which is the maximum frame size. */
const LINE_BYTES = 16 * 1024 * 1024;
/** Maximum size of an input that is one record or value. A broker's own limit is usually lower. */
const WHOLE_BYTES = 256 * 1024 * 1024;
/** Maximum size of a file with settings, a token or certificates. */
export const SETTINGS_FILE_BYTES = 4 * 1024 * 1024;
const LINE_BREAK = 10;
const CARRIAGE_RETURN = 13;

/**
 * Converts text as editors save it to UTF-8 with `\n`: a byte order mark selects the encoding, as
 * in a settings file. `hint` tells the user how to pass other bytes.
 * @throws {InvalidArgumentError} the input is in another encoding
 */
export async function* asText(
  pieces: AsyncIterable<Uint8Array>,
  hint = "",
): AsyncGenerator<Uint8Array> {
  // Loaded here, so that a command without input starts sooner.
  const { getBOMEncoding } = await import("@exodus/bytes/encoding-lite.js");
  const encoder = new TextEncoder();
  let decoder: TextDecoder | undefined;
  let start: Uint8Array = new Uint8Array(0);
  let held: string = "";
  const convert = (bytes: Uint8Array, stream: boolean): Uint8Array => {
    try {
      decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? "utf-8", { fatal: true });
      const text = (held + decoder.decode(bytes, { stream })).replaceAll("\r\n", "\n");
      // The next piece may begin with the rest of this line break.
      held = stream && text.endsWith("\r") ? "\r" : "";
      return encoder.encode(text.slice(0, text.length - held.length));
    } catch {
      return usageError(`the input is not text in UTF-8: save it in that encoding${hint}`);
    }
  };
  for await (const piece of pieces) {
    start = start.length === 0 ? piece : joinBytes([start, piece]);
    const mayBeHalfMark = decoder === undefined && start.length < 2 && (start[0] ?? 0xFF) >= 0xFE;
    if (mayBeHalfMark) continue;
    yield convert(start, true);
    start = new Uint8Array(0);
  }
  yield convert(start, false);
}

/**
 * Converts input that begins with the byte order mark of UTF-16 to UTF-8. Other input passes
 * unchanged, so that the caller can name a line that is not UTF-8.
 */
export async function* withoutUtf16(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const rest = (async function* () {
    yield* pieces;
  })();
  try {
    const first = await rest.next();
    if (first.done) return;
    const all = (async function* () {
      yield first.value;
      yield* rest;
    })();
    // Both marks begin with a byte that UTF-8 never has.
    yield* (first.value[0] ?? 0) >= 0xFE ? asText(all) : all;
  } finally {
    await rest.return();
  }
}

/**
 * Splits input into lines, without line breaks. Lines that arrive together form one batch. If
 * `isText` and the input has no LF at all, its lines end with CR.
 * @throws {InvalidArgumentError} a line is longer than any record can be
 */
export async function* lineBatches(
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  isText = false,
  maxLineBytes = LINE_BYTES,
): AsyncGenerator<Uint8Array[]> {
  let mayEndWithReturns = isText;
  let begun: Uint8Array[] = [];
  let begunBytes = 0;
  for await (const piece of pieces) {
    let lines: Uint8Array[] = [];
    let from = 0;
    for (let end = piece.indexOf(LINE_BREAK); end >= 0; end = piece.indexOf(LINE_BREAK, from)) {
      lines.push(joinBytes([...begun, piece.subarray(from, end)]));
      mayEndWithReturns = false;
      begun = [];
      begunBytes = 0;
      from = end + 1;
      if (lines.length < BATCH_RECORDS) continue;
      yield lines;
      lines = [];
    }
    if (from < piece.length) begun.push(piece.subarray(from));
    begunBytes += piece.length - from;
    if (begunBytes > maxLineBytes) {
      usageError(
        `a line of the input is too long for a record: the limit is ${size(maxLineBytes)}`,
      );
    }
    if (lines.length > 0) yield lines;
  }
  const rest = joinBytes(begun);
  if (mayEndWithReturns) {
    yield* lineBatches([rest.map((byte) => byte === CARRIAGE_RETURN ? LINE_BREAK : byte)]);
  } else if (rest.length > 0) yield [rest];
}

/** Reads the whole input. @throws {InvalidArgumentError} as soon as it exceeds `maxBytes` */
export async function whole(
  pieces: AsyncIterable<Uint8Array>,
  maxBytes = WHOLE_BYTES,
  name = "the input",
): Promise<Uint8Array> {
  const read: Uint8Array[] = [];
  let readBytes = 0;
  for await (const piece of pieces) {
    readBytes += piece.length;
    if (readBytes > maxBytes) usageError(`${name} is larger than the limit of ${size(maxBytes)}`);
    read.push(piece);
  }
  return joinBytes(read);
}

/** Repeats a record `times` times, in batches of about 1 MiB. */
export function* repeated(record: Uint8Array, times: number): Generator<Uint8Array[]> {
  const max = Math.max(1, Math.min(BATCH_RECORDS, Math.floor(2 ** 20 / (record.length + 1))));
  for (let left = times; left > 0; left -= max) {
    yield Array.from({ length: Math.min(left, max) }, () => record);
  }
}
