/**
 * The part of this package that runs in browsers: it imports nothing of Deno or Node.
 * @module
 */
export * from "./transport.ts";
export { browserDialer } from "./websocket/browser_dialer.ts";
