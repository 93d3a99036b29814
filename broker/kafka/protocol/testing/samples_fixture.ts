// Output of other implementations: Python's gzip, zstandard, python-snappy, lz4 and kafka-python.

import { CODEC } from "../records/compression.ts";

/** Every compressed sample holds a prefix of these bytes. */
export const PLAIN: Uint8Array = Uint8Array.from([
  ...Array(100).keys(),
  ...Array(300).fill(0x61),
  ...Array(100).keys(),
  ...new TextEncoder().encode("felix ".repeat(11_000)),
]);

/** Compressed samples, with their decompressed sizes. */
export const COMPRESSED = [
  {
    name: "gzip",
    codec: CODEC.gzip,
    sizeBytes: 66500,
    bytes: Uint8Array.fromBase64(
      "H4sIAAAAAAACA+3RVzJDAQBA0ZDoovcETyfRa3RBiBq9tzDJjBkLsHxb8OXDnPtxNnBDJaXhSFl5RWVVdU1ttK6+" +
        "obGpuaW1rb2jsysW7+7pDfr6BwaHhkdGxxLJ8YnJqemZ2bn5hcWl1PLK6tr6xuZWentnN7O3nz04PDo+Oc2dnV9c" +
        "Xl3f3N7dPzw+Pb+8vuXfP/L6daE/+FEsfH1+ByRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJ" +
        "kiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJkiRJ8j/5A5Mk88TE" +
        "AwEA",
    ),
  },
  {
    name: "zstd",
    codec: CODEC.zstd,
    sizeBytes: 66500,
    bytes: Uint8Array.fromBase64(
      "KLUv/aDEAwEA3QMAtAYAAQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyAhIiMkJSYnKCkqKywtLi8wMTIz" +
        "NDU2Nzg5Ojs8PT4/QEFCQ0RFRkdISUpLTE1OT1BRUlNUVVZXWFlaW1xdXl9gYWJjYWZlbGl4IAMAxwGpvMLkSqFE" +
        "UYEZ",
    ),
  },
  {
    name: "raw Snappy",
    codec: CODEC.snappy,
    sizeBytes: 700,
    bytes: Uint8Array.fromBase64(
      "vAXwaQABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9" +
        "Pj9AQUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVpbXF1eX2BhYmNhYWFhYWH+BAD+BAD+BAD+BACWBAD+kAGOkAEU" +
        "ZmVsaXgg/gYA/gYA7gYACQY=",
    ),
  },
  {
    name: "framed Snappy in three blocks",
    codec: CODEC.snappy,
    sizeBytes: 700,
    bytes: Uint8Array.fromBase64(
      "glNOQVBQWQAAAAABAAAAAQAAAHeAAvBpAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8gISIjJCUmJygp" +
        "KissLS4vMDEyMzQ1Njc4OTo7PD0+P0BBQkNERUZHSElKS0xNTk9QUVJTVFVWV1hZWltcXV5fYGFiY2FhYWFhYf4E" +
        "AP4EAFYEAAAAAH+AAgBh/gEA/gEAOgEA8G8AAQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyAhIiMkJSYn" +
        "KCkqKywtLi8wMTIzNDU2Nzg5Ojs8PT4/QEFCQ0RFRkdISUpLTE1OT1BRUlNUVVZXWFlaW1xdXl9gYWJjZmVsaXgg" +
        "ZmVsaXggAAAAErwBFGZlbGl4IP4GAP4GANYGAA==",
    ),
  },
  {
    name: "LZ4 with independent blocks",
    codec: CODEC.lz4,
    sizeBytes: 700,
    bytes: Uint8Array.fromBase64(
      "BCJNGGBAgoAAAAD/VwABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fICEiIyQlJicoKSorLC0uLzAxMjM0" +
        "NTY3ODk6Ozw9Pj9AQUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVpbXF1eX2BhYmNhYQIA/xgPkAFRb2ZlbGl4IAYA" +
        "qlBpeCBmZQAAAAA=",
    ),
  },
  {
    name: "LZ4 with linked blocks, size and checksums",
    codec: CODEC.lz4,
    sizeBytes: 66500,
    bytes: Uint8Array.fromBase64(
      "BCJNGFxAxAMBAAAAAAA3fgEAAP9XAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8gISIjJCUmJygpKiss" +
        "LS4vMDEyMzQ1Njc4OTo7PD0+P0BBQkNERUZHSElKS0xNTk9QUVJTVFVWV1hZWltcXV5fYGFiY2FhAgD/GA+QAVFv" +
        "ZmVsaXggBgD/////////////////////////////////////////////////////////////////////////////" +
        "////////////////////////////////////////////////////////////////////////////////////////" +
        "////////////////////////////////////////////////////////////////////////////////////////" +
        "/////////////////////////////////////////////////////////////////////////////////////+xQ" +
        "aXggZmX07vAUDQAAAA8K/v///69QZWxpeCD6Tul6AAAAAA21MpI=",
    ),
  },
  {
    name: "LZ4 with a stored block",
    codec: CODEC.lz4,
    sizeBytes: 100,
    bytes: Uint8Array.fromBase64(
      "BCJNGGhAZAAAAAAAAAAjZAAAgAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fICEiIyQlJicoKSorLC0u" +
        "LzAxMjM0NTY3ODk6Ozw9Pj9AQUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVpbXF1eX2BhYmMAAAAA",
    ),
  },
];

/** Batches from kafka-python, indexed by codec. Each holds the same two records. */
export const BATCHES: Uint8Array[] = [
  "AAAAAAAAAAAAAAEWAAAAAALwTt/RAAAAAAABAAABi8/laAAAAAGLz+VoAAAAAQAAAAAFAAMAAAAHAAAAAq4DAAAA" +
  "AmuQA3Z2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2" +
  "dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2" +
  "dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2" +
  "dnZ2dnZ2BAJoAngCaAEWAPWfq/75YgIBAQA=",
  "AAAAAAAAAAAAAABmAAAAAAIdK6E8AAEAAAABAAABi8/laAAAAAGLz+VoAAAAAQAAAAAFAAMAAAAHAAAAAh+LCAAm" +
  "wDBrAv9bx8zAwMCUPYG5bJgAFqYMpgqmDEYxhq/zV//7mcTEyMgAAOkgfpblAAAA",
  "AAAAAAAAAAAAAAByAAAAAAKQ9RbLAAIAAAABAAABi8/laAAAAAGLz+VoAAAAAQAAAAAFAAMAAAAHAAAAAoJTTkFQ" +
  "UFkAAAAAAQAAAAEAAAAt5QEkrgMAAAACa5ADdv4BAP4BAP4BAA0BTAQCaAJ4AmgBFgD1n6v++WICAQEA",
  "AAAAAAAAAAAAAABsAAAAAAI2OYHXAAMAAAABAAABi8/laAAAAAGLz+VoAAAAAQAAAAAFAAMAAAAHAAAAAgQiTRho" +
  "QOUAAAAAAAAAyyQAAACvrgMAAAACa5ADdgEAtPAFBAJoAngCaAEWAPWfq/75YgIBAQAAAAAA",
  "AAAAAAAAAAAAAABfAAAAAALsmxNkAAQAAAABAAABi8/laAAAAAGLz+VoAAAAAQAAAAAFAAMAAAAHAAAAAii1L/0g" +
  "5S0BAPCuAwAAAAJrkAN2BAJoAngCaAEWAPWfq/75YgIBAQABAEQKIAE=",
].map((text) => Uint8Array.fromBase64(text));
