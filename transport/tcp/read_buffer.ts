// Reusable read buffers for a client's socket, instead of a new buffer per `data` event. Bytes are
// passed on in order, at the latest before the event loop's next turn.

import type { OnReadOpts } from "node:net";
import { setImmediate } from "node:timers";

/** Maximum plaintext size of one TLS record. */
const RECORD_BYTES = 16_384;
const GATHERED_BYTES = 16 * RECORD_BYTES;
const READ_BYTES = 65_536;

/** The socket's `onread` option, and a function that passes on buffered bytes. */
export interface ReadBuffer {
  readonly onread: OnReadOpts;
  flush(): void;
}

/** Passes on each read. `receive` must keep no reference to its argument. */
export function plainBuffer(receive: (bytes: Uint8Array) => void): ReadBuffer {
  const callback = (length: number, buffer: Uint8Array): boolean => {
    receive(buffer.subarray(0, length));
    return true;
  };
  return { onread: { buffer: new Uint8Array(READ_BYTES), callback }, flush() {} };
}

/**
 * Like `plainBuffer`, but joins consecutive full TLS records into one call of `receive`. For Node,
 * which reads one record at a time and runs all promises after each.
 */
export function gatheringBuffer(receive: (bytes: Uint8Array) => void): ReadBuffer {
  // Keep the buffer small until the first read, since many dials are refused during an outage.
  let bytes = new Uint8Array(RECORD_BYTES);
  let start = 0;
  let end = 0;
  let isScheduled = false;
  const flush = (): void => {
    const held = bytes.subarray(start, end);
    start = end;
    if (held.length > 0) receive(held);
  };
  const flushLater = (): void => {
    isScheduled = false;
    flush();
  };
  const onread: OnReadOpts = {
    // Returns the space for the next read. The socket keeps it until that read, so this is the only
    // place that may move the write position `end` back.
    buffer() {
      if (end > 0 && bytes.length === RECORD_BYTES) bytes = new Uint8Array(GATHERED_BYTES);
      if (start === end) start = end = 0;
      return bytes.subarray(end);
    },
    callback(length) {
      end += length;
      if (length < RECORD_BYTES || end + RECORD_BYTES > bytes.length) flush();
      else if (!isScheduled) {
        isScheduled = true;
        setImmediate(flushLater);
      }
      return true;
    },
  };
  return { onread, flush };
}
