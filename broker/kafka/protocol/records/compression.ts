// Decompresses the records of a batch with the codec that its attributes name, within the
// request's budget (K2).

import { gunzipSync, zstdDecompressSync } from "node:zlib";
import { ErrorCode, KafkaError } from "../errors.ts";
import { charge, type DecodeBudget, overBudget } from "./budget.ts";
import { decompressLz4 } from "./lz4.ts";
import { decompressSnappy } from "./snappy.ts";

/** The codec numbers in a batch's attributes. */
export const CODEC = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;

/** Returns the decompressed records. Uncompressed input is returned as is and not charged. */
export function decompress(codec: number, input: Uint8Array, budget: DecodeBudget): Uint8Array {
  switch (codec) {
    case CODEC.none:
      return input;
    case CODEC.gzip:
      return withZlib("gzip", gunzipSync, input, budget);
    case CODEC.snappy:
      return decompressSnappy(input, budget);
    case CODEC.lz4:
      return decompressLz4(input, budget);
    case CODEC.zstd:
      return withZlib("zstd", zstdDecompressSync, input, budget);
    default:
      throw new KafkaError(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, `unknown codec ${codec}`);
  }
}

function withZlib(
  name: string,
  run: (input: Uint8Array, options: { maxOutputLength: number }) => Uint8Array,
  input: Uint8Array,
  budget: DecodeBudget,
): Uint8Array {
  if (budget.remainingBytes < 1) throw overBudget();
  let output;
  try {
    output = run(input, { maxOutputLength: Math.min(budget.remainingBytes, 2 ** 31 - 1) });
  } catch (error) {
    // A failed attempt may have decompressed up to the whole budget, so charge all of it. Otherwise
    // every partition of a request could repeat that work.
    budget.remainingBytes = 0;
    if ((error as { code?: unknown }).code === "ERR_BUFFER_TOO_LARGE") throw overBudget();
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, `invalid ${name} data`);
  }
  charge(budget, output.length);
  // Views of a plain array are cheaper to create than views of a Buffer.
  return new Uint8Array(output.buffer, output.byteOffset, output.length);
}
