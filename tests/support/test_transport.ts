// The transport over which tests reach brokers: `TEST_TRANSPORT=tcp` runs them over TCP, and
// `websocket` over WebSocket.

/** QUIC unless the environment says otherwise. */
export const TEST_TRANSPORT: "quic" | "tcp" | "websocket" =
  (["tcp", "websocket"] as const).find((name) => name === Deno.env.get("TEST_TRANSPORT")) ?? "quic";
