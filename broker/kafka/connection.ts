// One Kafka connection (spec/kafka.md §2). Rules: requests are handled one at a time and answered
// in order, though a Produce does not wait for its predecessor's commit; a client that sends faster
// than it is served, or reads more slowly, is not read.

import { decodeHeader, decodeRequest, encodeResponse, ErrorCode, KafkaError } from "@felix/kafka";
import { Frames } from "@felix/kafka";
import type { AnyRequest, ApiName, Response } from "@felix/kafka";
import type { ByteSocket, SocketReceiver } from "@felix/transport/sockets";
import type { ConnectionBudget } from "../core/mod.ts";
import { ResponseMemory } from "../memory/response_memory.ts";
import type { Authentication } from "./authentication.ts";
import { Deferred } from "./call.ts";
import type { Handler, KafkaContext, Link } from "./call.ts";
import { FailedBatches } from "./failed_batches.ts";
import { ReadAhead } from "./read_ahead.ts";
import { API_VERSIONS_KEY, apiVersions, HANDLERS } from "./requests.ts";
import { Waits } from "./waits.ts";

/** Reading stops above this many bytes of unhandled requests. */
const READ_AHEAD_BYTES = 1024 * 1024;
/** Hard limit on unhandled bytes, for runtimes whose sockets cannot be paused. */
const MAX_UNHANDLED_BYTES = 64 * 1024 * 1024;
/** A Produce above the frame limit is answered up to this size, as large as Kafka reads. */
const MAX_PRODUCE_BYTES = 100 * 1024 * 1024;
/** Request handling pauses at this many unsent bytes, or this many outstanding responses. */
const MAX_UNSENT_BYTES = 1024 * 1024;
const MAX_OWED = 256;
/** Idle timeout, as Kafka's `connections.max.idle.ms`. Clients close idle ones after 9 minutes. */
const IDLE_MS = 600_000;
/** Timeout for the client to read one write. */
const WRITE_MS = 120_000;
/** How long a fetch may wait for memory near exhaustion. */
const MEMORY_WAIT_MS = 5000;
/** How long it may wait otherwise; within the request timeouts of clients. */
const MAX_MEMORY_WAIT_MS = 20_000;

/** A response slot, queued in request order; its chunks are `null` until it is ready. */
interface Owed {
  chunks: readonly Uint8Array[] | null;
}

/** Logs why a connection is closed. */
type OnRefused = (reason: string) => void;

export class KafkaConnection implements SocketReceiver, Link {
  readonly remoteHost: string;
  readonly localHost: string;
  readonly budget: ConnectionBudget;
  readonly memory: ResponseMemory;
  readonly waits: Waits = new Waits();
  readonly commitWaits: Waits = new Waits();
  readonly readAhead: ReadAhead;
  readonly failedBatches: FailedBatches = new FailedBatches();
  readonly #kafka: KafkaContext;
  readonly #socket: ByteSocket;
  readonly #authentication: Authentication;
  readonly #onRefused: OnRefused;
  readonly #frames = new Frames();
  readonly #owed: Owed[] = [];
  readonly #closed = Promise.withResolvers<void>();
  /** In `finishing`, the connection handles no new request and closes after its last response. */
  #state: "open" | "finishing" | "closed" = "open";
  #isHandling = false;
  /** The API of the request that is being handled. */
  #handled: ApiName | null = null;
  #isInputEnded = false;
  #isPaused = false;
  #unsentBytes = 0;
  #writeDueMs = Infinity;
  #activeMs: number;

  constructor(
    kafka: KafkaContext,
    socket: ByteSocket,
    authentication: Authentication,
    onRefused: OnRefused,
  ) {
    this.#kafka = kafka;
    this.#socket = socket;
    this.#authentication = authentication;
    this.#onRefused = onRefused;
    this.remoteHost = socket.remoteHost;
    this.localHost = socket.localHost;
    this.budget = kafka.broker.pipeline.createBudget();
    this.memory = new ResponseMemory(kafka.broker.sending, MEMORY_WAIT_MS, MAX_MEMORY_WAIT_MS);
    this.readAhead = new ReadAhead(kafka);
    this.#activeMs = kafka.broker.nowMs();
  }

  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  receive(bytes: Uint8Array): void {
    if (this.#state !== "open") return;
    const { maxFrameBytes, preauthMaxFrameBytes } = this.#kafka.broker.settings;
    const { isRequired } = this.#authentication;
    const maxBytes = isRequired ? preauthMaxFrameBytes : maxFrameBytes;
    const length = this.#frames.push(bytes, maxBytes, isRequired ? 0 : MAX_PRODUCE_BYTES);
    if (length !== null) return this.#refuse(badLength(length, maxBytes));
    if (this.#frames.queuedBytes > MAX_UNHANDLED_BYTES + maxFrameBytes) {
      return this.#refuse("it sends requests faster than they are handled");
    }
    void this.#handleFrames();
    this.#updateReading();
  }

  end(): void {
    // A producer with `acks=0` closes as soon as it has written, so what it sent is still handled.
    this.#isInputEnded = true;
    if (this.#isHandling && this.#handled !== "Produce") {
      if (this.#frames.queuedBytes === 0) return this.close();
      this.waits.end();
    }
    void this.#handleFrames();
  }

  /** Closes the connection if a deadline has passed or its token is invalid. Runs each second. */
  sweep(nowMs: number): void {
    this.readAhead.sweep(nowMs);
    const ended = this.#authentication.check(nowMs);
    if (ended !== null) this.#refuse(ended);
    else if (nowMs > this.#writeDueMs) this.#refuse("it does not read its responses");
    else if (this.#owed.length === 0 && nowMs - this.#activeMs > IDLE_MS) this.close();
  }

  /** Closes the connection once the requests in progress are answered. */
  finish(): void {
    if (this.#state !== "open") return;
    this.#state = "finishing";
    this.waits.end();
    this.#flush();
  }

  /** Closes the connection immediately. Idempotent. */
  close(): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#socket.close();
    this.waits.end();
    this.commitWaits.end();
    this.readAhead.discard();
    this.memory.close();
    this.#authentication.release();
    this.#kafka.broker.pipeline.closeBudget(this.budget);
    this.#kafka.responseBytes -= this.#unsentBytes;
    this.#closed.resolve();
  }

  #refuse(reason: string): void {
    if (this.#state !== "closed") this.#onRefused(reason);
    this.close();
  }

  #updateReading(): void {
    const isPaused = this.#frames.queuedBytes > READ_AHEAD_BYTES;
    if (isPaused !== this.#isPaused) this.#socket.setPaused(this.#isPaused = isPaused);
  }

  async #handleFrames(): Promise<void> {
    if (this.#isHandling) return;
    this.#isHandling = true;
    try {
      while (this.#state === "open" && this.#hasCapacity) {
        const frame = this.#frames.shift();
        if (frame === undefined) break;
        this.#updateReading();
        await this.#handle(frame);
      }
    } catch (error) {
      this.#fail(error);
    }
    this.#isHandling = false;
    if (this.#isInputEnded) this.close();
  }

  get #hasCapacity(): boolean {
    return this.#isInputEnded ||
      (this.#owed.length < MAX_OWED && this.#unsentBytes < MAX_UNSENT_BYTES);
  }

  #fail(error: unknown): void {
    if (error instanceof KafkaError) return this.#refuse(`malformed request: ${error.message}`);
    this.#kafka.broker.onStorageFailure("kafka request failed", error);
    this.close();
  }

  async #handle(frame: Uint8Array): Promise<void> {
    if (this.#authentication.expectsBareMessage) return await this.#authenticateBare(frame);
    const request = decodeRequest(frame);
    if (request === undefined) return this.#unsupported(frame);
    if (this.#isInputEnded && request.api !== "Produce") return;
    this.#handled = request.api;
    const { requests } = this.#kafka.broker.metrics.kafka;
    requests.set(request.api, (requests.get(request.api) ?? 0) + 1);
    const owed: Owed = { chunks: null };
    this.#owed.push(owed);
    const respond = (response: Response<ApiName> | "none" | "close"): void => {
      if (response === "close") return this.close();
      const { api, version, correlationId } = request;
      this.#send(
        owed,
        response === "none" ? [] : encodeResponse(api, version, correlationId, response),
      );
    };
    const response = await this.#responseTo(request);
    if (response instanceof Deferred) {
      response.response.then(respond).catch((error) => this.#fail(error));
    } else respond(response);
    if (this.#authentication.hasFailed) this.finish();
  }

  /** Handles a SASL message outside a request. The answer is an empty frame, or a close. */
  async #authenticateBare(authBytes: Uint8Array): Promise<void> {
    const owed: Owed = { chunks: null };
    this.#owed.push(owed);
    await this.#authentication.authenticate({ authBytes });
    if (this.#authentication.hasFailed) this.close();
    else this.#send(owed, [new Uint8Array(4)]);
  }

  async #responseTo(request: AnyRequest): Promise<Response<ApiName> | Deferred<ApiName> | "close"> {
    const authentication = this.#authentication;
    const { api, version, clientId, body } = request;
    if (api === "ApiVersions") return apiVersions(ErrorCode.NONE);
    if (api === "SaslHandshake") return authentication.handshake(body, version);
    if (api === "SaslAuthenticate") return await authentication.authenticate(body);
    const caller = authentication.caller ?? await authentication.anonymous();
    if (caller === null) {
      this.#refuse(`${api} before authentication; the client needs SASL PLAIN or OAUTHBEARER`);
      return "close";
    }
    const handler = HANDLERS[api] as Handler<ApiName>;
    return await handler(body, { kafka: this.#kafka, link: this, caller, version, clientId });
  }

  /** Handles an unsupported version: answers ApiVersions, and otherwise closes the connection. */
  #unsupported(frame: Uint8Array): void {
    const { apiKey, apiVersion, correlationId } = decodeHeader(frame);
    if (apiKey !== API_VERSIONS_KEY) {
      return this.#refuse(`request type ${apiKey}, version ${apiVersion} is not supported`);
    }
    const owed: Owed = { chunks: null };
    this.#owed.push(owed);
    const response = apiVersions(ErrorCode.UNSUPPORTED_VERSION);
    this.#send(owed, encodeResponse("ApiVersions", 0, correlationId, response));
  }

  #send(owed: Owed, chunks: readonly Uint8Array[]): void {
    if (this.#state === "closed") return;
    owed.chunks = chunks;
    this.#count(chunks, 1);
    this.#flush();
  }

  #count(chunks: readonly Uint8Array[], sign: 1 | -1): void {
    const bytes = sign * chunks.reduce((sum, { length }) => sum + length, 0);
    this.#unsentBytes += bytes;
    this.#kafka.responseBytes += bytes;
    this.memory.charge(bytes);
  }

  /** Writes the responses that are ready, unless a write is in flight. */
  #flush(): void {
    if (this.#writeDueMs !== Infinity || this.#state === "closed") return;
    const chunks: Uint8Array[] = [];
    while (this.#owed[0]?.chunks) for (const each of this.#owed.shift()!.chunks!) chunks.push(each);
    this.#activeMs = this.#kafka.broker.nowMs();
    if (chunks.length === 0 || this.#isInputEnded) {
      if (this.#state === "finishing" && this.#owed.length === 0) this.close();
      else void this.#handleFrames();
      return;
    }
    this.#writeDueMs = this.#activeMs + WRITE_MS;
    this.#socket.write(chunks, () => {
      if (this.#state === "closed") return;
      this.#writeDueMs = Infinity;
      this.#count(chunks, -1);
      this.readAhead.start();
      this.#flush();
    });
  }
}

function badLength(length: number, maxBytes: number): string {
  // 0x16 0x03 are the first bytes of a TLS handshake.
  if (length >>> 16 === 0x1603) return "it uses TLS, but the listener is in plain text";
  return `a request of ${length} bytes; the limit is ${maxBytes}`;
}
