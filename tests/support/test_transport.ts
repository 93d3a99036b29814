// The transport over which tests reach brokers: `TEST_TRANSPORT=tcp` runs them over TCP.

/** QUIC unless the environment says otherwise. */
export const TEST_TRANSPORT: "quic" | "tcp" = Deno.env.get("TEST_TRANSPORT") === "tcp"
  ? "tcp"
  : "quic";
