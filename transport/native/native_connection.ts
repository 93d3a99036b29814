// A connection of Deno's built-in QUIC engine. It holds a reference to every open stream (T3) and
// records how the connection ended, so that failing streams can report the cause. `closed` never
// rejects, and every promise of the engine has a handler (T2).

import { formatAddress } from "../address.ts";
import { endedError, messageOf } from "../ended.ts";
import {
  type ByteStream,
  type CloseInfo,
  type Connection,
  type ReceiveStream,
  type SendStream,
  TransportError,
} from "../transport.ts";
import { NativeStream } from "./native_stream.ts";

const WAIT = { waitUntilAvailable: true } as const;

export class NativeConnection implements Connection {
  readonly remoteAddress: string;
  readonly peerCertificate = null;
  readonly hasFixedWindows = true;
  readonly closed: Promise<CloseInfo>;
  readonly #quic: Deno.QuicConn;
  readonly #live = new Set<NativeStream>();
  #bidirectional: ReadableStreamDefaultReader<Deno.QuicBidirectionalStream> | null = null;
  #unidirectional: ReadableStreamDefaultReader<Deno.QuicReceiveStream> | null = null;
  #info: CloseInfo | null = null;

  constructor(quic: Deno.QuicConn) {
    this.#quic = quic;
    const { hostname, port } = quic.remoteAddr;
    this.remoteAddress = formatAddress(hostname, port);
    // The pending operation behind `closed` prevents this object, and through it every live stream,
    // from being garbage-collected.
    this.closed = quic.closed.then(
      ({ closeCode, reason }) => this.#onEnd({ by: "peer", applicationCode: closeCode, reason }),
      (error) => this.#onEnd({ by: "lost", applicationCode: 0, reason: messageOf(error) }),
    );
  }

  async openBidirectional(): Promise<ByteStream> {
    try {
      const { readable, writable } = await this.#quic.createBidirectionalStream(WAIT);
      return this.#hold(new NativeStream(this, readable, writable));
    } catch {
      throw endedError(this.#info ?? await this.closed);
    }
  }

  async openUnidirectional(): Promise<SendStream> {
    try {
      const writable = await this.#quic.createUnidirectionalStream(WAIT);
      return this.#hold(new NativeStream(this, null, writable));
    } catch {
      throw endedError(this.#info ?? await this.closed);
    }
  }

  async acceptBidirectional(): Promise<ByteStream | null> {
    if (this.#info !== null) return null;
    this.#bidirectional ??= this.#quic.incomingBidirectionalStreams.getReader();
    try {
      const { value } = await this.#bidirectional.read();
      if (value === undefined) return null;
      return this.#hold(new NativeStream(this, value.readable, value.writable));
    } catch {
      return null; // the connection ended; `closed` says how
    }
  }

  async acceptUnidirectional(): Promise<ReceiveStream | null> {
    if (this.#info !== null) return null;
    this.#unidirectional ??= this.#quic.incomingUnidirectionalStreams.getReader();
    try {
      const { value } = await this.#unidirectional.read();
      if (value === undefined) return null;
      return this.#hold(new NativeStream(this, value, null));
    } catch {
      return null;
    }
  }

  close(applicationCode = 0, reason = ""): void {
    if (this.#info !== null) return;
    this.#info = { by: "local", applicationCode, reason };
    this.#quic.close({ closeCode: applicationCode, reason });
  }

  /**
   * Maps a stream error that the connection may have caused. Waits for `closed`, because the engine
   * fails streams before it reports why the connection was lost.
   */
  async failureAfter(error: unknown): Promise<TransportError> {
    if (this.#info === null && !(error instanceof Deno.errors.NotConnected)) {
      return new TransportError("stream_closed", messageOf(error), 0, { cause: error });
    }
    return endedError(this.#info ?? await this.closed);
  }

  /** Releases a stream whose halves have both ended. */
  forget(stream: NativeStream): void {
    this.#live.delete(stream);
  }

  #hold(stream: NativeStream): NativeStream {
    this.#live.add(stream);
    return stream;
  }

  #onEnd(info: CloseInfo): CloseInfo {
    this.#info ??= info;
    this.#live.clear();
    return this.#info;
  }
}
