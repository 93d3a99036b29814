// Accepted TLS sockets that share one plaintext buffer each receive their own data, in order.

import { assertEquals } from "@std/assert";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, Socket } from "node:net";
import { connect, createServer } from "node:tls";
import { certificates } from "../testing/certificates.ts";
import { reusePlaintextBuffer } from "./plaintext_buffer.ts";

const ignore = Deno.build.os !== "linux";

Deno.test(
  "accepted sockets share one plaintext buffer without losing data",
  { ignore },
  async () => {
    const { cert, key } = certificates.server;
    const buffers = new Set<ArrayBufferLike>();
    const results: boolean[] = [];
    const server = createServer({ cert, key, allowHalfOpen: true }, (socket) => {
      const chunks: Buffer[] = [];
      const receive = (bytes: Uint8Array) => {
        buffers.add(bytes.buffer);
        chunks.push(Buffer.from(bytes));
      };
      socket.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        if (socket.readableLength === 0) results.push(reusePlaintextBuffer(socket, receive));
      });
      socket.on("end", () => socket.end(Buffer.concat(chunks)));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    await Promise.all([1, 2, 3, 4].map(async () => {
      const socket = connect({ host: "127.0.0.1", port, ca: certificates.authority.cert });
      await once(socket, "secureConnect");
      const [sent, echoed] = [randomBytes(1_000_000), [] as Buffer[]];
      await once(socket.end(sent).on("data", (chunk: Buffer) => echoed.push(chunk)), "close");
      assertEquals(Buffer.concat(echoed).equals(sent), true);
    }));
    const advice = "on a new Deno, extend IS_TESTED_RUNTIME and see whether this test passes";
    assertEquals([results, buffers.size], [[true, true, true, true], 1], advice);
    await once(server.close(), "close");
  },
);

Deno.test("plaintext buffer: a socket without a TLS handle is left alone", () => {
  assertEquals(reusePlaintextBuffer(new Socket(), () => {}), false);
});
