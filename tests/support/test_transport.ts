// The transport over which tests reach brokers: `TEST_TRANSPORT=tcp` runs them over TCP, and
// `websocket` over WebSocket.

import { testVariable } from "./permissions.ts";

/** The selected transport; QUIC by default. */
export const TEST_TRANSPORT: "quic" | "tcp" | "websocket" =
  (["tcp", "websocket"] as const).find((name) => name === testVariable("TEST_TRANSPORT")) ?? "quic";
