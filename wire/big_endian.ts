// Reads big-endian integers without a `DataView`, which costs more to create than a small frame
// does to decode. Bytes beyond the end read as zero, so callers must check lengths.

/** The 16 bits at `at`. */
export function read16(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 8) | bytes[at + 1]!;
}

/** The 32 bits at `at`. */
export function read32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>>
    0;
}

/** The 64 bits at `at`. */
export function read64(bytes: Uint8Array, at: number): bigint {
  const high = read32(bytes, at);
  const low = read32(bytes, at + 4);
  return high === 0 ? BigInt(low) : (BigInt(high) << 32n) | BigInt(low);
}
