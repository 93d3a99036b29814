// Replaces `runtime.ts` in browser bundles (spec/client.md §1). It has the same exports but imports
// nothing from Deno or Node: no files, no environment, and only WebSocket.

import { browserDialer } from "@felix/transport/browser";
import { UnsupportedError } from "../errors/classes.ts";
import { microtask } from "../internal/microtask.ts";
import { startTimeout } from "../internal/timeout.ts";
import type { Dialer } from "./fallback.ts";
import type { AsyncContext, TransportName } from "./runtime.ts";

export const IS_BROWSER: boolean = true;

function unsupported(feature: string, advice: string): UnsupportedError {
  const message = `browsers have no ${feature}: ${advice}`;
  return new UnsupportedError({ message, operation: "connect", feature }, "runtime_unsupported");
}

/** The WebSocket dialer. @throws {UnsupportedError} `runtime_unsupported` for other transports */
export function dialerFor(name: TransportName): Dialer {
  if (name === "auto" || name === "websocket") return browserDialer();
  throw unsupported(`transport "${name}"`, 'use "websocket" or "auto"');
}

/** Always rejects with an {@link UnsupportedError}: browsers have no files. */
export function readTextFile(path: string | URL): Promise<string> {
  return Promise.resolve(path).then(readTextFileSync);
}

/** Always throws: browsers have no files. @throws {UnsupportedError} `runtime_unsupported` */
export function readTextFileSync(_path: string | URL): string {
  throw unsupported("files", "pass the token as a string or a function, and leave out tls.caFile");
}

/** Always `undefined`: browsers have no environment variables. */
export function environmentVariable(_name: string): string | undefined {
  return undefined;
}

/** The SHA-256 of a text, in hex. */
export async function sha256Hex(text: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Monotonic time in milliseconds. */
export function monotonicMs(): number {
  return performance.now();
}

/** Calls `run` once after `delayMs`; returns a cancel function. */
export function backgroundTimeout(run: () => void, delayMs: number): () => void {
  return startTimeout(run, delayMs);
}

/** Calls `run` every `periodMs`; returns a cancel function. */
export function backgroundInterval(run: () => void, periodMs: number): () => void {
  const id = setInterval(run, periodMs);
  return () => clearInterval(id);
}

/**
 * Runs `run` after the current writes. It uses a microtask, because waiting for an event loop turn
 * is too slow in browsers.
 */
export function afterWrites(run: () => void): void {
  microtask(run);
}

/** Calls `run` in a later turn of the event loop, when all microtasks have run. */
export function nextTurn(run: () => void): void {
  setTimeout(run);
}

/**
 * Creates an async context. Browsers have no `AsyncLocalStorage`, so the value is lost at the first
 * await.
 */
export function asyncContext<Value>(): AsyncContext<Value> {
  let current: Value | undefined;
  return {
    getStore: () => current,
    run(value, call) {
      const outer = current;
      current = value;
      try {
        return call();
      } finally {
        current = outer;
      }
    },
  };
}
