// A client that sends and reads raw frames, using only `@felix/transport` and `frames.ts`. Every
// wait has a deadline, so a hung broker fails a test instead of hanging it.

import {
  type ByteStream,
  type CloseInfo,
  type Connection,
  nativeTransport,
  type ReceiveStream,
  type SendStream,
  tcpTransport,
  webSocketTransport,
} from "@felix/transport";
import { assertEquals } from "@std/assert";
import { within } from "../support/poll.ts";
import type { DevBroker } from "../support/servers.ts";
import { TEST_TRANSPORT } from "../support/test_transport.ts";
import { FrameCutter, json, jsonText, type RawFrame, readEvents, readJson } from "./frames.ts";

/** What a client offers in `auth` (spec/wire.md §3.1). */
export interface Offer {
  readonly client_flags?: number;
  readonly client_features?: number;
  readonly client_features_hi?: number;
}

/** What the published Python client 0.6.2 offers (spec/wire.md §3.6). */
export const FULL_OFFER: Offer = {
  client_flags: 0x1fff,
  client_features: 0xfb77_ffff,
  client_features_hi: 0x0f,
};

/** `FULL_OFFER` without these bits of `client_features`. */
export function offerWithout(features: number): Offer {
  return { ...FULL_OFFER, client_features: (FULL_OFFER.client_features! & ~features) >>> 0 };
}

/** The empty offer of a client that predates capability negotiation. */
export const NO_OFFER: Offer = {};

/** Deadline of one wait in milliseconds. */
const WAIT_MS = 20_000;

export class FrameStream {
  readonly #stream: ReceiveStream;
  readonly #cutter = new FrameCutter();
  #memory = new Uint8Array(16 * 1024);
  #ended = false;

  constructor(stream: ReceiveStream) {
    this.#stream = stream;
  }

  /** The next frame; `null` at a clean end. @throws {PollTimeout} */
  next(what = "a frame", deadlineMs = WAIT_MS): Promise<RawFrame | null> {
    return within(this.#next(), what, deadlineMs);
  }

  async #next(): Promise<RawFrame | null> {
    for (;;) {
      const frame = this.#cutter.next();
      if (frame !== null) return frame;
      if (this.#ended) return null;
      const view = await this.#stream.read(this.#memory);
      if (view === null) {
        this.#ended = true;
        assertEquals(this.#cutter.pending, 0, "the stream ended inside a frame");
        return null;
      }
      this.#cutter.push(view);
      this.#memory = new Uint8Array(view.buffer);
    }
  }

  /** The number of frames that arrive together with the next one, including it. Takes them. */
  async countTogether(): Promise<number> {
    await this.frame();
    let count = 1;
    while (this.#cutter.next() !== null) count++;
    return count;
  }

  /** The next frame, which must be JSON. */
  async message(): Promise<Record<string, unknown>> {
    return readJson(await this.frame());
  }

  /** The text of the next frame, which must be JSON. */
  async text(): Promise<string> {
    return jsonText(await this.frame());
  }

  /** The next frame; throws if the stream ends instead. */
  async frame(): Promise<RawFrame> {
    const frame = await this.next();
    if (frame === null) throw new RangeError("the stream ended instead of a frame");
    return frame;
  }

  /** The next `count` payloads of event frames. */
  async events(count: number): Promise<Uint8Array[]> {
    const payloads: Uint8Array[] = [];
    while (payloads.length < count) {
      for (const payload of readEvents(await this.frame()).payloads) payloads.push(payload);
    }
    return payloads;
  }

  /** Reads all remaining frames until the stream ends cleanly. */
  async rest(): Promise<RawFrame[]> {
    const frames: RawFrame[] = [];
    for (let frame = await this.next(); frame !== null; frame = await this.next()) {
      frames.push(frame);
    }
    return frames;
  }

  /** Asks the peer to stop sending. */
  cancel(): void {
    this.#ended = true;
    this.#stream.cancel();
  }
}

export class RawStream extends FrameStream {
  readonly #send: SendStream;

  constructor(stream: ByteStream) {
    super(stream);
    this.#send = stream;
  }

  /** Sends bytes verbatim. */
  send(bytes: Uint8Array): Promise<void> {
    return within(this.#send.write(bytes), "a write", WAIT_MS);
  }

  /** Sends bytes, ignoring the error if the peer has stopped reading. */
  async offer(bytes: Uint8Array): Promise<void> {
    await this.send(bytes).catch(() => {});
  }

  /** Sends a message and returns the next one received. */
  async ask(message: Record<string, unknown>): Promise<Record<string, unknown>> {
    await this.send(json(message));
    return await this.message();
  }

  /** Closes the sending side cleanly. */
  async finish(): Promise<void> {
    await this.#send.finish().catch(() => {});
  }
}

export type RawTarget =
  & Pick<DevBroker, "port" | "ca" | "token" | "tenant" | "namespace">
  & Partial<Pick<DevBroker, "transport">>;

/** One connection to a broker, by default a development broker. */
export class RawConnection<Broker extends RawTarget = DevBroker> implements AsyncDisposable {
  private constructor(readonly broker: Broker, readonly connection: Connection) {}

  static async connect<Broker extends RawTarget>(
    broker: Broker,
    alpn: readonly string[] = [],
  ): Promise<RawConnection<Broker>> {
    // A test that offers its own ALPN ids always uses QUIC, whatever `TEST_TRANSPORT` says.
    const engines = { quic: nativeTransport, tcp: tcpTransport, websocket: webSocketTransport };
    const transport = broker.transport ?? engines[alpn.length === 0 ? TEST_TRANSPORT : "quic"];
    const connection = await transport.connect({
      hostname: "127.0.0.1",
      port: broker.port,
      serverName: "localhost",
      caCerts: [broker.ca],
      alpn,
    });
    return new RawConnection(broker, connection);
  }

  /** How the connection ended. @throws {PollTimeout} */
  closed(deadlineMs = WAIT_MS): Promise<CloseInfo> {
    return within(this.connection.closed, "the end of the connection", deadlineMs);
  }

  /** Builds the `auth` message for the development tenant. */
  auth(offer: Offer = FULL_OFFER, token: string = this.broker.token): Record<string, unknown> {
    return { type: "auth", tenant_id: this.broker.tenant, token, ...offer };
  }

  /** A new stream, not authenticated. */
  async open(): Promise<RawStream> {
    const opening = this.connection.openBidirectional();
    return new RawStream(await within(opening, "a stream", WAIT_MS));
  }

  /** A new authenticated stream and the answer to its `auth`. */
  async authenticated(
    offer: Offer = FULL_OFFER,
    token: string = this.broker.token,
  ): Promise<{ stream: RawStream; answer: Record<string, unknown> }> {
    const stream = await this.open();
    const answer = await stream.ask(this.auth(offer, token));
    assertEquals(
      answer["type"],
      offer.client_flags === undefined ? "ok" : "auth_ok",
      JSON.stringify(answer),
    );
    return { stream, answer };
  }

  /** A new authenticated stream. */
  async stream(offer?: Offer, token?: string): Promise<RawStream> {
    return (await this.authenticated(offer, token)).stream;
  }

  /** Opens a unidirectional stream to the broker. */
  oneWay(): Promise<SendStream> {
    return within(this.connection.openUnidirectional(), "a one-way stream", WAIT_MS);
  }

  /** The next event stream that the broker opens. */
  async acceptEvents(): Promise<FrameStream> {
    const stream = await within(
      this.connection.acceptUnidirectional(),
      "an event stream",
      WAIT_MS,
    );
    if (stream === null) throw new RangeError("the connection ended instead of an event stream");
    return new FrameStream(stream);
  }

  /**
   * Subscribes as the published Python client does; returns the response and the event stream, with
   * its opening hello frame already read.
   */
  async subscribe(
    request: Record<string, unknown> = {},
    offer: Offer = FULL_OFFER,
  ): Promise<{ subscribed: Record<string, unknown>; events: FrameStream }> {
    const stream = await this.stream(offer);
    await stream.send(json({
      type: "subscribe",
      tenant_id: this.broker.tenant,
      namespace: this.broker.namespace,
      stream: "events",
      ...request,
    }));
    await stream.finish();
    const events = await this.acceptEvents();
    const hello = await events.message();
    const subscribed = await stream.message();
    assertEquals(subscribed["type"], "subscribed", JSON.stringify(subscribed));
    assertEquals(hello["subscription_id"], subscribed["subscription_id"]);
    return { subscribed, events };
  }

  /** Asserts that the connection still accepts a new stream and serves a request on it. */
  async assertServes(): Promise<void> {
    const stream = await this.stream();
    const answer = await stream.ask({ type: "topology" });
    assertEquals(answer["type"], "topology_view");
    await stream.finish();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.connection.close();
    await this.connection.closed;
  }
}
