// The 16 bytes that start every stream to the baseline QUIC server (`raw_server.ts`) and tell it
// how to handle the stream. Request and response sizes equal those of the simulated Felix frames,
// so the baseline moves the same bytes.

/** How the baseline server handles a stream. */
export const RawMode = {
  /** Respond with `answerBytes` bytes to every `requestBytes` bytes received. */
  echo: 1,
  /** The server opens `count` one-way streams to the client, and relays publishes on them. */
  subscribe: 2,
  /** Relays all bytes to the subscribers, and acks each `requestBytes` with `answerBytes`. */
  publish: 3,
  /** The server sends `count` frames of `requestBytes` each, then ends the stream. */
  send: 4,
} as const;

export interface Preamble {
  readonly mode: number;
  readonly requestBytes: number;
  /** Response size; 0 means that the server does not respond. */
  readonly answerBytes: number;
  /** Number of streams in `subscribe` mode, or of frames in `send` mode. */
  readonly count: number;
}

export const PREAMBLE_BYTES = 16;

/** The preamble as four big-endian u32. */
export function encodePreamble(preamble: Preamble): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(PREAMBLE_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, preamble.mode);
  view.setUint32(4, preamble.requestBytes);
  view.setUint32(8, preamble.answerBytes);
  view.setUint32(12, preamble.count);
  return bytes;
}

export function decodePreamble(bytes: Uint8Array): Preamble {
  const view = new DataView(bytes.buffer, bytes.byteOffset, PREAMBLE_BYTES);
  return {
    mode: view.getUint32(0),
    requestBytes: view.getUint32(4),
    answerBytes: view.getUint32(8),
    count: view.getUint32(12),
  };
}
