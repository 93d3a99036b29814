// Builds and parses bodies (each record a big-endian u32 length and its payload) for tests. It is
// independent of the log's implementation, so that it can check it.

/** Encodes `payloads` as a body: each payload preceded by its u32 length. */
export function bodyOf(payloads: readonly Uint8Array[]): Uint8Array {
  const size = payloads.reduce((sum, { length }) => sum + 4 + length, 0);
  const body = new Uint8Array(size);
  const view = new DataView(body.buffer);
  let at = 0;
  for (const payload of payloads) {
    view.setUint32(at, payload.length);
    body.set(payload, at + 4);
    at += 4 + payload.length;
  }
  return body;
}

/** The payloads of a body from `start` to its end. */
export function payloadsOf(body: Uint8Array, start = 0): Uint8Array[] {
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  const payloads: Uint8Array[] = [];
  for (let at = start; at < body.length;) {
    const end = at + 4 + view.getUint32(at);
    payloads.push(body.slice(at + 4, end));
    at = end;
  }
  return payloads;
}
