// The transport over which tests reach brokers: `TEST_TRANSPORT=tcp` runs them over TCP, and
// `websocket` over WebSocket.

import { testVariable } from "./permissions.ts";

/** The selected transport; QUIC by default. */
export const TEST_TRANSPORT: "quic" | "tcp" | "websocket" =
  (["tcp", "websocket"] as const).find((name) => name === testVariable("TEST_TRANSPORT")) ?? "quic";

/** QUIC's congestion control in server processes and benchmark loads. */
export const TEST_CONGESTION_CONTROL: "cubic" | "bbr" =
  testVariable("TEST_CONGESTION_CONTROL") === "bbr" ? "bbr" : "cubic";
