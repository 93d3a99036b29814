// Test helpers: a listener with one connection, and functions that move bytes. Waits poll with a
// generous deadline, so no test depends on speed.

import { assert, assertEquals, assertInstanceOf, fail } from "@std/assert";
import {
  nativeTransport,
  quicheTransport,
  tcpTransport,
  TransportError,
  webSocketTransport,
} from "../mod.ts";
import type {
  ByteStream,
  CommonOptions,
  Connection,
  ConnectOptions,
  Listener,
  ListenOptions,
  ReceiveStream,
  SendStream,
  Transport,
} from "../mod.ts";
import { MemoryNetwork } from "../memory.ts";
import { certificates } from "./certificates.ts";

/** All engines. The contract tests run against each of them. */
const ENGINES: readonly Transport[] = [
  nativeTransport,
  quicheTransport,
  tcpTransport,
  webSocketTransport,
];

/** Registers one test per engine. */
export function eachEngine(
  name: string,
  fn: (transport: Transport) => Promise<void>,
  engines = ENGINES,
): void {
  for (const transport of engines) {
    Deno.test({
      name: `${transport.name}: ${name}`,
      fn: () => fn(transport),
    });
  }
}

/** Like `eachEngine`, for tests that send datagrams. */
export function eachQuicEngine(name: string, fn: (transport: Transport) => Promise<void>): void {
  eachEngine(name, fn, [nativeTransport, quicheTransport]);
}

/** Like `eachEngine`, and in memory too: for tests that need neither TLS nor a UDP socket. */
export function eachTransport(name: string, fn: (transport: Transport) => Promise<void>): void {
  eachEngine(name, fn);
  Deno.test(`memory: ${name}`, async () => {
    using timers = new DisposableStack();
    await fn(new MemoryNetwork().transport({
      address: "127.0.0.1",
      nowMs: () => performance.now(),
      latencyMs: () => 0,
      after(delayMs, task) {
        if (timers.disposed) return;
        if (delayMs === 0) timers.adopt(setImmediate(task), clearImmediate);
        else timers.adopt(setTimeout(task, delayMs), clearTimeout);
      },
    }));
  });
}

/** A listener on a free port of loopback with the test certificate. */
export function listen(
  transport: Transport,
  options: Partial<ListenOptions> = {},
): Promise<Listener> {
  return transport.listen({
    hostname: "127.0.0.1",
    port: 0,
    cert: certificates.server.cert,
    key: certificates.server.key,
    ...options,
  });
}

/** Dials `port` on loopback, trusting the test CA. */
export function connect(
  transport: Transport,
  port: number,
  options: Partial<ConnectOptions> = {},
): Promise<Connection> {
  return transport.connect({
    hostname: "127.0.0.1",
    port,
    serverName: "localhost",
    caCerts: [certificates.authority.cert],
    ...options,
  });
}

export async function acceptOne(listener: Listener): Promise<Connection> {
  const incoming = await listener.accept();
  assert(incoming !== null, "the listener is closed");
  return await incoming.accept();
}

/** Dials `listener` and accepts the connection. */
export function connectBoth(
  transport: Transport,
  listener: Listener,
  options: Partial<ConnectOptions> = {},
): Promise<[server: Connection, client: Connection]> {
  return Promise.all([acceptOne(listener), connect(transport, listener.port, options)]);
}

/** Both ends of one connection. */
export interface Pair {
  readonly transport: Transport;
  readonly listener: Listener;
  readonly client: Connection;
  readonly server: Connection;
}

export interface PairOptions {
  readonly server?: Partial<ListenOptions> & CommonOptions;
  readonly client?: Partial<ConnectOptions> & CommonOptions;
}

/** Runs `fn` with a fresh connection and closes everything afterwards. */
export async function withPair(
  transport: Transport,
  fn: (pair: Pair) => Promise<void>,
  options: PairOptions = {},
): Promise<void> {
  const listener = await listen(transport, options.server);
  try {
    const [server, client] = await connectBoth(transport, listener, options.client);
    try {
      await fn({ transport, listener, client, server });
    } finally {
      client.close();
      await client.closed;
    }
  } finally {
    await listener.close();
  }
}

/** Registers a test per transport that gets a connected client and server. */
export function eachPair(
  name: string,
  fn: (pair: Pair) => Promise<void>,
  options: PairOptions = {},
): void {
  eachTransport(name, (transport) => withPair(transport, fn, options));
}

/** Opens a bidirectional stream and sends one byte, so that the peer can accept it. */
export async function opened(from: Connection, to: Connection): Promise<[ByteStream, ByteStream]> {
  const near = await from.openBidirectional();
  await near.write(bytesOf("."));
  const far = await to.acceptBidirectional();
  assert(far !== null);
  assertEquals(textOf(await readExactly(far, 1)), ".");
  return [near, far];
}

/** Writes until a write fails, which must be with `stream_stopped`. */
export async function assertStopped(stream: SendStream): Promise<void> {
  let code: string | undefined;
  await until(async () => {
    await stream.write(bytesOf("more")).catch((error) => code = error.code);
    return code !== undefined;
  }, "the writer learns of the cancel");
  assertEquals(code, "stream_stopped");
}

export async function readAll(stream: ReceiveStream, bufferBytes = 16_384): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let buffer = new Uint8Array(bufferBytes);
  for (;;) {
    const view = await stream.read(buffer);
    if (view === null) break;
    chunks.push(view.slice());
    buffer = new Uint8Array(view.buffer);
  }
  return await new Blob(chunks as Uint8Array<ArrayBuffer>[]).bytes();
}

export async function readExactly(stream: ReceiveStream, count: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(count);
  for (let at = 0; at < count;) {
    const view = await stream.read(new Uint8Array(count - at));
    assert(view !== null, `ended after ${at} of ${count} bytes`);
    bytes.set(view, at);
    at += view.byteLength;
  }
  return bytes;
}

/** `length` pseudo-random bytes, determined by `seed`. */
export function pattern(length: number, seed = 1): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  let state = (seed * 2654435761) >>> 0;
  for (let index = 0; index < length; index++) {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    bytes[index] = state >>> 24;
  }
  return bytes;
}

export function bytesOf(text: string): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(text);
}

export function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? "(end)" : new TextDecoder().decode(bytes);
}

/** Waits until `done()` holds, or fails after `deadlineMs`. */
export async function until(
  done: () => boolean | Promise<boolean>,
  what: string,
  deadlineMs = 20_000,
): Promise<void> {
  const start = performance.now();
  while (!await done()) {
    assert(performance.now() - start < deadlineMs, `gave up waiting: ${what}`);
    await pause(5);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

export async function failureOf(promise: Promise<unknown>): Promise<TransportError> {
  try {
    await promise;
  } catch (error) {
    assertInstanceOf(error, TransportError);
    return error;
  }
  return fail("expected a rejection");
}
