// Text of keys as UTF-8. Rule: every byte sequence is either exactly one text or none, so no two
// keys on disk read as the same key (a byte order mark is part of the text).

const SHORT_BYTES = 48;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The UTF-8 bytes of `text`; a lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Whether each unit of `text` is one byte. */
export function isAscii(text: string): boolean {
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) >= 0x80) return false;
  return true;
}

/** The text of `bytes`; `null` when they are not UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  // For short keys this takes a fraction of a call into the runtime.
  let all = bytes.length > SHORT_BYTES ? 0x80 : 0;
  for (let at = 0; at < bytes.length && all < 0x80; at++) all |= bytes[at]!;
  if (all < 0x80) return String.fromCharCode.apply(null, bytes as unknown as number[]);
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}
