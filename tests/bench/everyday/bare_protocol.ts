// The frames of the baseline servers (`bare_server.ts`): kind, queue, a 16-bit length, and that
// many bytes.

import type { TLSSocket } from "node:tls";

/** Frame kinds. `add` and `replicate` are answered in order per queue, once the job is durable. */
export const Kind = { add: 0, replicate: 1, get: 2, answer: 3 } as const;

const HEADER_BYTES = 4;
const NOTHING = new Uint8Array(0);

type OnFrame = (kind: number, queue: number, body: Buffer, link: BareLink) => void;

/** A socket that coalesces all frames of one event loop turn into one write. */
export class BareLink {
  readonly #socket: TLSSocket;
  readonly #out = Buffer.allocUnsafe(2 ** 20);
  #length = 0;

  constructor(socket: TLSSocket, onFrame: OnFrame) {
    let rest: Buffer = Buffer.alloc(0);
    this.#socket = socket.setNoDelay(true).on("error", () => {}).on("data", (chunk: Buffer) => {
      const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      let at = 0;
      while (at + HEADER_BYTES <= bytes.length) {
        const end = at + HEADER_BYTES + bytes.readUInt16BE(at + 2);
        if (end > bytes.length) break;
        onFrame(bytes[at]!, bytes[at + 1]!, bytes.subarray(at + HEADER_BYTES, end), this);
        at = end;
      }
      rest = bytes.subarray(at);
    });
  }

  /** Queues a frame for the write at the end of this event loop turn. */
  send(kind: number, queue: number, body: Uint8Array | string = NOTHING): void {
    const [out, at] = [this.#out, this.#length];
    if (at === 0) setImmediate(this.#flush);
    let { length } = body;
    if (typeof body === "string") length = out.write(body, at + HEADER_BYTES);
    else out.set(body, at + HEADER_BYTES);
    out.writeUInt32BE(kind << 24 | queue << 16 | length, at);
    this.#length += HEADER_BYTES + length;
  }

  readonly #flush = (): void => {
    this.#socket.write(Buffer.from(this.#out.subarray(0, this.#length)));
    this.#length = 0;
  };
}
