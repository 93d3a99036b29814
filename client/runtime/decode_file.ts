// Decodes a user-edited text file. A byte order mark, as Windows editors and PowerShell write,
// selects the encoding and is stripped.

/** Decodes UTF-8, or UTF-16 that begins with a byte order mark. */
export function decodeFile(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xFF && second === 0xFE) return new TextDecoder("utf-16le").decode(bytes);
  return new TextDecoder(first === 0xFE && second === 0xFF ? "utf-16be" : "utf-8").decode(bytes);
}
