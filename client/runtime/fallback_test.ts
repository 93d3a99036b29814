// Which transport `transport: "auto"` selects, and which failure it reports.

import { type Connection, TransportError, type TransportErrorCode } from "@felix/transport";
import { assertEquals, assertRejects } from "@std/assert";
import { type Dialer, quicFirst, tcpFirst } from "./fallback.ts";

const TARGET = { hostname: "127.0.0.1", port: 1 };

/** A fake transport whose dials have the listed outcomes. */
function scripted(name: string, ...outcomes: (TransportErrorCode | "ok" | "silent")[]) {
  const engine = {
    closes: 0,
    connect(): Promise<Connection> {
      const outcome = outcomes.shift()!;
      if (outcome === "silent") return new Promise(() => {});
      if (outcome !== "ok") return Promise.reject(new TransportError(outcome, name));
      return Promise.resolve(
        { remoteAddress: name, close: () => void engine.closes++ } as Connection,
      );
    },
  };
  return engine;
}

const winner = async (dialer: Dialer) => (await dialer.connect(TARGET)).remoteAddress;

Deno.test("without UDP, TCP is used, and QUIC is tried again a minute later", async () => {
  let nowMs = 0;
  const quic = scripted("quic", "silent", "timeout", "ok");
  const auto = quicFirst(quic, scripted("tcp", "ok", "ok"), () => nowMs, 1);
  assertEquals([await winner(auto), await winner(auto)], ["tcp", "tcp"]);
  nowMs = 60_000;
  assertEquals(await winner(auto), "quic");
});

Deno.test("QUIC is preferred to a working TCP connection if its second dial succeeds", async () => {
  const tcp = scripted("tcp", "ok");
  assertEquals(await winner(quicFirst(scripted("quic", "silent", "ok"), tcp, () => 0, 1)), "quic");
  assertEquals(tcp.closes, 1);
});

Deno.test("a failed QUIC handshake does not fall back to TCP", async () => {
  const auto = quicFirst(scripted("quic", "handshake_failed"), scripted("tcp", "ok"), () => 0);
  await assertRejects(() => winner(auto), TransportError, "quic");
});

Deno.test("a closed, filtered or non-Felix TCP port falls back to QUIC", async () => {
  for (const outcome of ["dial_failed", "silent", "handshake_failed"] as const) {
    assertEquals(await winner(tcpFirst(scripted("tcp", outcome), scripted("quic", "ok"))), "quic");
  }
  const auto = tcpFirst(scripted("tcp", "dial_failed"), scripted("quic", "unsupported"));
  const error = await assertRejects(() => winner(auto), TransportError, "@matrixai/quic");
  assertEquals(error.code, "dial_failed");
});

Deno.test("a reason that two dialers give is reported once", async () => {
  const tcp = scripted("tcp", "dial_failed", "dial_failed", "dial_failed");
  const both = tcpFirst(tcp, scripted("quic", "timeout"));
  const error = await assertRejects(() => tcpFirst(tcp, both).connect(TARGET), TransportError);
  assertEquals(error.message, "tcp; quic");
});
