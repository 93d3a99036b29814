// A fake broker that authenticates by hand and then sends arbitrary frames.

import { nativeTransport } from "@felix/transport";
import type { Connection, Listener } from "@felix/transport";
import { issueCertificate } from "@felix/transport/certificates";
import { ByteWriter } from "@felix/wire";
import { FrameStream } from "../frame_stream.ts";
import { authority } from "./peers_fixture.ts";
import type { TestCluster } from "./peers_fixture.ts";
import { decodeFrame, encodeFrame, Kind } from "../protocol/mod.ts";
import type { PeerMessage, RawFrame } from "../protocol/mod.ts";
import { proofOf } from "../tickets.ts";

const ALPN = ["felix-internal/1"];

/** A fake broker: a connection to a real one, and a listener that it dials back to authenticate. */
export class RawBroker implements AsyncDisposable {
  readonly connection: Connection;
  readonly #listener: Listener;

  private constructor(connection: Connection, listener: Listener) {
    this.connection = connection;
    this.#listener = listener;
  }

  /** Connects as `node` to the broker `to`, without sending anything. */
  static async dial(cluster: TestCluster, node: string, to: string): Promise<RawBroker> {
    const { cert, key } = await issueCertificate(authority, { names: [node] });
    const hostname = "127.0.0.1";
    const listener = await nativeTransport.listen({ hostname, port: 0, cert, key, alpn: ALPN });
    cluster.addresses.set(node, listener.address);
    const connection = await nativeTransport.connect({
      hostname,
      port: Number(cluster.addresses.get(to)!.split(":")[1]),
      serverName: to,
      caCerts: [authority.cert],
      alpn: ALPN,
    });
    return new RawBroker(connection, listener);
  }

  open(): RawStream {
    return new RawStream(this.connection);
  }

  /** Authenticates as `node`, with a proof made for broker `listener`; returns the response. */
  async prove(node: string, listener: string): Promise<PeerMessage | null> {
    const stream = this.open();
    stream.send({ kind: Kind.introduce, node, ticket: new Uint8Array(16).fill(9) });
    const incoming = await this.#listener.accept();
    const back = await (await incoming!.accept()).acceptBidirectional();
    const asked = new FrameStream(Promise.resolve(back!));
    for (;;) {
      const { correlation, message } = decodeFrame((await nextFrame(asked))!);
      if (message.kind !== Kind.challenge) continue;
      asked.send(correlation, { kind: Kind.proven });
      return await stream.ask({ kind: Kind.proof, proof: proofOf(message.challenge, listener) });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.connection.close();
    await this.connection.closed;
    await this.#listener.close();
  }
}

export class RawStream {
  readonly #opened;
  readonly #frames: FrameStream;

  constructor(connection: Connection) {
    this.#opened = connection.openBidirectional();
    this.#frames = new FrameStream(this.#opened);
  }

  send(message: PeerMessage): void {
    this.#frames.send(1, message);
  }

  /** The next message; `null` at the end of the stream. */
  async next(): Promise<PeerMessage | null> {
    const frame = await nextFrame(this.#frames);
    return frame === null ? null : decodeFrame(frame).message;
  }

  async ask(message: PeerMessage): Promise<PeerMessage | null> {
    this.send(message);
    return await this.next();
  }

  /** Sends a message after `change` has corrupted its encoded frame; returns the response. */
  async askCorrupted(
    message: PeerMessage,
    change: (frame: Uint8Array) => void,
  ): Promise<PeerMessage | null> {
    const out = new ByteWriter();
    encodeFrame(out, 1, message);
    const frame = out.take();
    change(frame);
    await (await this.#opened).write(frame);
    return await this.next();
  }
}

/** The next frame of a stream; `null` once it has ended. */
export async function nextFrame(stream: FrameStream): Promise<RawFrame | null> {
  for (;;) {
    const frame = stream.reader.next();
    if (frame !== null || !await stream.fill()) return frame;
  }
}
