// A bare echo over TLS and QUIC, the floor of a call's latency. A frame is its length, the length
// of the answer that it asks for, and zeroes. As a program it is the server, with a certificate and
// its key as arguments.

import type { AddressInfo, Socket } from "node:net";
import { connect as connectTls, createServer } from "node:tls";
import { connect as connectQuic, eachBidirectional, listen, readAll } from "../raw/quic.ts";
import { sendLine, untilStdinEnds } from "../worker.ts";

const HEADER_BYTES = 4;
const READ_BYTES = 64 * 1024;

/** Sends this many bytes, and resolves when the answer has arrived. */
export type Echo = (requestBytes: number, answerBytes: number) => Promise<void>;

/** One end of a byte stream. The frames that it sends in one turn leave in one write. */
class End {
  readonly #out = Buffer.alloc(2 ** 20);
  #length = 0;
  #header = 0;
  #headerBytes = 0;
  #leftBytes = 0;
  #write!: (bytes: Uint8Array<ArrayBuffer>) => unknown;

  constructor(readonly onFrame: (answerBytes: number, end: End) => void) {}

  overTls(socket: Socket): void {
    socket.setNoDelay(true).on("error", () => {});
    socket.on("data", (bytes: Uint8Array) => this.#receive(bytes));
    this.#write = (bytes) => socket.write(bytes);
  }

  overQuic({ readable, writable }: Deno.QuicBidirectionalStream): Promise<void> {
    const writer = writable.getWriter();
    this.#write = (bytes) => writer.write(bytes);
    return readAll(readable, READ_BYTES, (bytes) => this.#receive(bytes)).catch(() => {});
  }

  send(bytes: number, answerBytes: number): void {
    if (this.#length === 0) queueMicrotask(() => this.#flush());
    this.#out.writeUInt32BE(bytes << 16 | answerBytes, this.#length);
    this.#length += HEADER_BYTES + bytes;
  }

  #flush(): void {
    this.#write(Buffer.from(this.#out.subarray(0, this.#length)));
    this.#length = 0;
  }

  #receive(bytes: Uint8Array): number {
    for (let at = 0; at < bytes.length;) {
      if (this.#headerBytes < HEADER_BYTES) {
        this.#header = this.#header << 8 | bytes[at++]!;
        if (++this.#headerBytes < HEADER_BYTES) continue;
        this.#leftBytes = this.#header >>> 16;
      }
      const skipped = Math.min(this.#leftBytes, bytes.length - at);
      at += skipped;
      this.#leftBytes -= skipped;
      if (this.#leftBytes > 0) break;
      this.#headerBytes = 0;
      this.onFrame(this.#header & 0xffff, this);
    }
    return bytes.length;
  }
}

/** Connects to the server. Disposing `resources` disconnects. */
export async function connectEcho(
  resources: AsyncDisposableStack,
  transport: "tcp" | "quic",
  port: number,
  ca: string,
): Promise<Echo> {
  const waiting: (() => void)[] = [];
  const end = new End(() => waiting.shift()!());
  if (transport === "tcp") {
    const socket = connectTls({ host: "127.0.0.1", port, servername: "localhost", ca });
    resources.defer(() => void socket.destroy());
    end.overTls(socket);
  } else {
    const connection = await connectQuic({ hostname: "127.0.0.1", port }, ca);
    resources.defer(() => connection.close({ closeCode: 0, reason: "" }));
    void end.overQuic(await connection.createBidirectionalStream());
  }
  return (requestBytes, answerBytes) => {
    end.send(requestBytes, answerBytes);
    return new Promise((resolve) => waiting.push(resolve));
  };
}

if (import.meta.main) {
  const [cert, key] = Deno.args.map((path) => Deno.readTextFileSync(path)) as [string, string];
  const answering = () => new End((answerBytes, end) => end.send(answerBytes, 0));
  const quic = listen({ cert, key }, (connection) => {
    eachBidirectional(connection, (stream) => answering().overQuic(stream)).catch(() => {});
  });
  const server = createServer({ cert, key }, (socket) => answering().overTls(socket));
  server.listen(0, "127.0.0.1", () => {
    sendLine({ tcp: (server.address() as AddressInfo).port, quic: quic.port });
  });
  await untilStdinEnds();
}
