// UTF-8 encoding of keys. Decoding is strict and preserves a byte order mark, so two different keys
// on disk never decode to the same string.

const SHORT_BYTES = 48;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The UTF-8 bytes of `text`; a lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

export function isAscii(text: string): boolean {
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) >= 0x80) return false;
  return true;
}

/** The text of `bytes`; `null` when they are not UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  // Decode short ASCII keys by hand, which is much faster than `TextDecoder`.
  let all = bytes.length > SHORT_BYTES ? 0x80 : 0;
  for (let at = 0; at < bytes.length && all < 0x80; at++) all |= bytes[at]!;
  if (all < 0x80) return String.fromCharCode.apply(null, bytes as unknown as number[]);
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}
