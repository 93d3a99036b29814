// Runtime-specific code: files, environment, clock, unreferenced timers and the default transport.
// All other modules use only web standards that Node supports too (spec/client.md §1). Browser
// bundles use `browser_runtime.ts`.

import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import process from "node:process";
import { setImmediate } from "node:timers";
import tls from "node:tls";
import {
  nativeTransport,
  quicheTransport,
  tcpTransport,
  webSocketTransport,
} from "@felix/transport";
import type { Transport } from "@felix/transport";
import { defaultRoots } from "@felix/transport/internal";
import { UnsupportedError } from "../errors/classes.ts";
import { startTimeout } from "../internal/timeout.ts";
import { type Dialer, quicFirst, tcpFirst } from "./fallback.ts";
import { decodeFile } from "./decode_file.ts";

/** How a client reaches brokers: over QUIC, TLS and TCP, WebSocket, or whichever works. */
export type TransportName = "auto" | "quic" | "tcp" | "websocket";

/** Whether this is a browser, which may be offline for long and should open few sockets. */
export const IS_BROWSER: boolean = false;

/** Whether this is Deno; its own APIs are then used, because they respect its permissions. */
const isDeno: boolean = "Deno" in globalThis;

/**
 * The QUIC transport outside Deno. quiche has no platform trust store, so it is given the runtime's
 * root certificates.
 */
const everywhereElse: Transport = {
  ...quicheTransport,
  connect: (options) =>
    quicheTransport.connect({
      ...options,
      caCerts: [...(options.caCerts ?? []), ...defaultRoots(tls)],
    }),
};

/**
 * The dialer for a value of the `transport` option. QUIC is built into Deno; other runtimes use
 * quiche.
 * @throws {UnsupportedError} `runtime_unsupported` for `quic` if Deno's QUIC is not enabled
 */
export function dialerFor(name: TransportName): Dialer {
  if (name === "tcp") return tcpTransport;
  if (name === "websocket") return webSocketTransport;
  if (!isDeno) return name === "quic" ? everywhereElse : tcpFirst(tcpTransport, everywhereElse);
  if (typeof (Deno as { connectQuic?: unknown }).connectQuic === "function") {
    return name === "quic"
      ? nativeTransport
      : quicFirst(nativeTransport, tcpTransport, monotonicMs);
  }
  if (name === "auto") return tcpTransport;
  throw new UnsupportedError({
    message: 'QUIC is missing: run Deno with --unstable-net, put "unstable": ["net"] ' +
      'into deno.json, or use transport "tcp"',
    operation: "connect",
    feature: "Deno.connectQuic",
  }, "runtime_unsupported");
}

/** Reads a text file; needs `--allow-read` for it. */
export async function readTextFile(path: string | URL): Promise<string> {
  return decodeFile(await (isDeno ? Deno.readFile(path) : readFile(path)));
}

/** Reads a text file synchronously; needs `--allow-read` for it. */
export function readTextFileSync(path: string | URL): string {
  return decodeFile(isDeno ? Deno.readFileSync(path) : readFileSync(path));
}

/** One variable of the environment; needs `--allow-env` for it. */
export function environmentVariable(name: string): string | undefined {
  return isDeno ? Deno.env.get(name) : process.env[name];
}

/** The SHA-256 of a short text, in hex. Web Crypto would hand each one to another thread. */
export function sha256Hex(text: string): Promise<string> {
  return Promise.resolve(createHash("sha256").update(text).digest("hex"));
}

/** Monotonic time in milliseconds. */
export function monotonicMs(): number {
  return performance.now();
}

/** Calls `run` after `delayMs` without keeping the process alive; returns a cancel function. */
export function backgroundTimeout(run: () => void, delayMs: number): () => void {
  return startTimeout(run, delayMs, unref);
}

/** Calls `run` every `periodMs` without keeping the process alive; returns a cancel function. */
export function backgroundInterval(run: () => void, periodMs: number): () => void {
  const id = setInterval(run, periodMs);
  unref(id);
  return () => clearInterval(id);
}

/** A timer is an object in Node and a number in Deno; under jsdom it cannot be unreferenced. */
function unref(timer: number | { unref(): unknown }): void {
  if (typeof timer !== "number") timer.unref();
  else if (isDeno) Deno.unrefTimer(timer);
}

/** Calls `run` after the transports have sent the data written in the current event loop turn. */
export function afterWrites(run: () => void): void {
  // Nest two immediates: the TCP transport sends in an immediate that may be queued after the
  // first.
  setImmediate(() => setImmediate(run));
}

/** Calls `run` in the next turn of the event loop, when all microtasks have run. */
export function nextTurn(run: () => void): void {
  setImmediate(run);
}

/** The part of `AsyncLocalStorage` that the client uses. */
export interface AsyncContext<Value> {
  run<Result>(value: Value, call: () => Result): Result;
  getStore(): Value | undefined;
}

/** A new context, whose value follows asynchronous calls. */
export function asyncContext<Value>(): AsyncContext<Value> {
  return new AsyncLocalStorage<Value>();
}
