// CRC-32C (Castagnoli, RFC 3720 §B.4), sixteen bytes per step with sixteen tables.

const POLYNOMIAL = 0x82f63b78;

/** Entry `256 * n + byte` is the checksum state of `byte` followed by `n` zero bytes. */
const TABLES = new Int32Array(16 * 256);
for (let byte = 0; byte < 256; byte++) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
  TABLES[byte] = crc;
}
for (let at = 256; at < TABLES.length; at++) {
  const previous = TABLES[at - 256]!;
  TABLES[at] = (previous >>> 8) ^ TABLES[previous & 0xff]!;
}

/** The unsigned checksum of the bytes of `view` from `start` up to `end`. */
export function crc32c(view: DataView, start: number, end: number): number {
  const t = TABLES;
  let crc = -1;
  let at = start;
  for (; at + 16 <= end; at += 16) {
    const a = view.getInt32(at, true) ^ crc;
    const b = view.getInt32(at + 4, true);
    const c = view.getInt32(at + 8, true);
    const d = view.getInt32(at + 12, true);
    crc = t[0xf00 + (a & 0xff)]! ^ t[0xe00 + (a >>> 8 & 0xff)]! ^
      t[0xd00 + (a >>> 16 & 0xff)]! ^ t[0xc00 + (a >>> 24)]! ^
      t[0xb00 + (b & 0xff)]! ^ t[0xa00 + (b >>> 8 & 0xff)]! ^
      t[0x900 + (b >>> 16 & 0xff)]! ^ t[0x800 + (b >>> 24)]! ^
      t[0x700 + (c & 0xff)]! ^ t[0x600 + (c >>> 8 & 0xff)]! ^
      t[0x500 + (c >>> 16 & 0xff)]! ^ t[0x400 + (c >>> 24)]! ^
      t[0x300 + (d & 0xff)]! ^ t[0x200 + (d >>> 8 & 0xff)]! ^
      t[0x100 + (d >>> 16 & 0xff)]! ^ t[d >>> 24]!;
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ t[(crc ^ view.getUint8(at)) & 0xff]!;
  return ~crc >>> 0;
}
