// The literal and match copies that Snappy and LZ4 decoding share. Callers check the bounds.

/** Below this length a loop is faster than a native copy. */
const NATIVE_COPY_BYTES = 48;

/** Copies `length` bytes of `input` at `from` to `output` at `to`. */
export function copyLiteral(
  input: Uint8Array,
  from: number,
  output: Uint8Array,
  to: number,
  length: number,
): void {
  if (length >= NATIVE_COPY_BYTES) output.set(input.subarray(from, from + length), to);
  else for (let index = 0; index < length; index++) output[to + index] = input[from + index]!;
}

/** Repeats `length` bytes from `distance` before `to`. The ranges may overlap. */
export function copyMatch(output: Uint8Array, to: number, distance: number, length: number): void {
  if (length >= NATIVE_COPY_BYTES && distance >= length) {
    output.copyWithin(to, to - distance, to - distance + length);
  } else for (let at = to; at < to + length; at++) output[at] = output[at - distance]!;
}
