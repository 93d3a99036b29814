// One request and its response, and the memory that they hold (spec/http.md §8). Rule: one caller's
// bodies and unread responses are bounded, so that it cannot use up what the others need.

import { Buffer } from "node:buffer";
import type { ServerResponse } from "node:http";
import type { HttpRequest } from "./http_server.ts";
import type { ConnectionMemory } from "./options.ts";
import { Problem } from "./problem.ts";
import type { Reply } from "./reply.ts";

/**
 * Interval of keep-alive comments in an event stream; proxies close one that is idle for a minute.
 */
const HEARTBEAT_MS = 15_000;

/**
 * Headers of every response. They stop a browser from treating stored bytes as a page or script.
 */
const ALWAYS = {
  "cache-control": "no-store",
  "x-content-type-options": "nosniff",
  "content-security-policy": "sandbox; default-src 'none'",
};

/** The bytes that requests currently hold in memory, and the limit on them. */
export interface Budget {
  heldBytes: number;
  readonly maxBytes: number;
}

/** A request in progress. */
export class Exchange {
  /** Headers for whichever response is sent. */
  readonly headers: Record<string, string> = { ...ALWAYS };
  /** Resolves when the response has been sent, or the connection has ended. */
  readonly ended: Promise<void>;
  /** This exchange's index in the gateway's list of requests in progress. */
  index = 0;
  /**
   * Releases the request's place in the connection quotas. `send` calls it in the turn in which the
   * response ends, so that the client's next request finds the place free.
   */
  releaseSeat: (() => void) | undefined;
  readonly #request: HttpRequest;
  readonly #response: ServerResponse;
  readonly #memory: ConnectionMemory;
  /** What the response counts in `#memory`. */
  #chargedBytes = 0;
  #budgets: readonly Budget[] = [];
  #heldBytes = 0;
  #abort: AbortController | undefined;
  #isInterrupted = false;
  #hasEnded = false;

  constructor(request: HttpRequest, response: ServerResponse, memory: ConnectionMemory) {
    this.#memory = memory;
    this.#request = request;
    this.#response = response;
    this.ended = new Promise((resolve) => {
      // Also watch the socket: a pipelined response that never started emits no `close` of its own.
      const end = (): void => {
        request.socket.off("close", end);
        this.#hasEnded = true;
        request.onAbort?.();
        this.interrupt();
        resolve();
      };
      response.on("close", end);
      request.socket.on("close", end);
    });
  }

  /** Returns a signal that aborts when `interrupt` is called. */
  readonly signal = (): AbortSignal => {
    this.#abort ??= new AbortController();
    if (this.#isInterrupted) this.#abort.abort();
    return this.#abort.signal;
  };

  /** A request header by its lower-case name. */
  readonly header = (name: string): string | undefined => {
    return this.#request.headers[name] as string | undefined;
  };

  /** Ends a long poll or a stream of events. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#abort?.abort();
  }

  /** Reads the body, which counts towards `budgets` until `release`. @throws {Problem} */
  readBody(maxBytes: number, budgets: readonly Budget[]): Promise<Uint8Array> {
    this.#budgets = budgets;
    return new Promise((resolve, reject) => {
      const tooLarge = () =>
        new Problem(413, "limit_exceeded", `the body is larger than ${maxBytes} bytes`);
      if (Number(this.header("content-length")) > maxBytes) return reject(tooLarge());
      const chunks: Uint8Array[] = [];
      const request = this.#request;
      request.onBody = (chunk): void => {
        const isTooLarge = this.#heldBytes + (chunk?.length ?? 0) > maxBytes;
        if (chunk === null) resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks));
        else if (!isTooLarge && this.hold(chunk.length)) {
          chunks.push(chunk);
          return;
        } else reject(isTooLarge ? tooLarge() : overloaded());
        request.onBody = request.onAbort = null;
      };
      request.onAbort = () =>
        reject(new Problem(400, "invalid_request", "the body is malformed or incomplete"));
    });
  }

  /** Counts bytes towards the budgets; `false` if they do not fit, unless `force` is set. */
  hold(bytes: number, force = false): boolean {
    const fits = this.#budgets.every(({ heldBytes, maxBytes }) => heldBytes + bytes <= maxBytes);
    if (!fits && !force) return false;
    for (const budget of this.#budgets) budget.heldBytes += bytes;
    this.#heldBytes += bytes;
    return true;
  }

  /**
   * Runs a read whose result may be large, once there is memory for it, and counts the result until
   * `release`. `bytes` is its expected size, or `null`. @throws {Problem}
   */
  async read<Result>(
    bytes: number | null,
    read: () => Promise<Result>,
    sizeOf: (result: Result) => number,
  ): Promise<Result> {
    let kept: { readonly result: Result } | undefined;
    await this.#memory.admit(bytes, async (limitBytes) => {
      const result = await read();
      const resultBytes = sizeOf(result);
      // The result is in memory by now, and reading it again would double the work.
      if (resultBytes > limitBytes && this.#memory.isNearExhaustion) return false;
      this.#charge(resultBytes);
      kept = { result };
      return true;
    });
    if (kept !== undefined) return kept.result;
    throw new Problem(503, "overloaded", "the broker has no memory for this response now: retry");
  }

  #charge(bytes: number): void {
    this.#memory.charge(bytes - this.#chargedBytes);
    this.#chargedBytes = bytes;
  }

  /** Releases this exchange's bytes from the budgets. */
  release(): void {
    this.#charge(0);
    this.hold(-this.#heldBytes, true);
    this.#budgets = [];
  }

  /** Sends the response. `isLast`: the connection is then closed. */
  async send(reply: Reply, isLast: boolean): Promise<void> {
    try {
      await this.#send(reply, isLast);
    } finally {
      this.releaseSeat?.();
    }
  }

  async #send({ status, headers, type, body }: Reply, isLast: boolean): Promise<void> {
    const response = this.#response;
    const head = Object.assign(this.headers, headers);
    if (type !== undefined) head["content-type"] = type;
    // Close the connection after refusing a request whose body has not been fully received.
    if (isLast || (!this.#request.complete && this.#hasBody)) head["connection"] = "close";
    if (typeof body === "object" && Symbol.asyncIterator in body) {
      response.writeHead(status, { ...head, "x-accel-buffering": "no" });
      return await this.#stream(body);
    }
    if (body !== undefined) {
      const bytes = Buffer.byteLength(body);
      head["content-length"] = `${bytes}`;
      // A range keeps the whole value that was read in memory.
      this.#charge(Math.max(bytes, this.#chargedBytes));
    }
    response.writeHead(status, head).end(body);
  }

  get #hasBody(): boolean {
    return (this.header("transfer-encoding") ?? this.header("content-length") ?? "0") !== "0";
  }

  async #stream(body: AsyncIterable<string>): Promise<void> {
    const response = this.#response;
    const heartbeat = setInterval(
      () => response.writableNeedDrain || response.write(":\n\n"),
      HEARTBEAT_MS,
    );
    try {
      for await (const text of body) {
        if (this.#hasEnded || this.#request.method === "HEAD") break;
        if (response.write(text)) continue;
        this.#charge(response.writableLength);
        await this.#drained();
        this.#charge(0);
      }
    } finally {
      clearInterval(heartbeat);
      response.end();
    }
  }

  #drained(): Promise<void> {
    const signal = this.signal();
    return new Promise((resolve) => {
      const done = (): void => {
        this.#response.off("drain", done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      this.#response.on("drain", done);
      signal.addEventListener("abort", done);
      if (signal.aborted) done();
    });
  }
}

/** The error for a request that exceeds a memory budget. */
export function overloaded(): Problem {
  return new Problem(429, "overloaded", "too many bytes of requests and responses are in progress");
}
