// TLS sockets that share one ciphertext buffer each receive their own data and end-of-stream.

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { type AddressInfo, Socket } from "node:net";
import { connect, createServer } from "node:tls";
import { certificates } from "../testing/certificates.ts";
import { reuseCiphertextBuffer } from "./ciphertext_buffer.ts";

const ignore = Deno.build.os !== "linux";

Deno.test("sockets share one ciphertext buffer without losing data", { ignore }, async () => {
  const { cert, key } = certificates.server;
  const server = createServer({ cert, key }, (socket) => {
    socket.once("data", ([mark]) => socket.end(Buffer.alloc(1_000_000, mark)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const buffers = new Set<ArrayBufferLike>();
  await Promise.all([1, 2, 3, 4].map(async (mark) => {
    const socket = connect({ host: "127.0.0.1", port, ca: certificates.authority.cert });
    await once(socket, "secureConnect");
    const advice = "on a new Deno, extend IS_TESTED_RUNTIME and see whether this test passes";
    assertEquals(reuseCiphertextBuffer(socket), true, advice);
    const tls = (socket as unknown as { _handle: { receive(bytes: Uint8Array): void } })._handle;
    const receive = tls.receive.bind(tls);
    tls.receive = (bytes) => {
      buffers.add(bytes.buffer);
      receive(bytes);
    };
    socket.write(Uint8Array.of(mark));
    const chunks: Buffer[] = [];
    await once(socket.on("data", (chunk: Buffer) => chunks.push(chunk)), "end");
    assertEquals(Buffer.concat(chunks).equals(Buffer.alloc(1_000_000, mark)), true);
  }));
  assertEquals(buffers.size, 1);
  await once(server.close(), "close");
});

Deno.test("ciphertext buffer: a socket without a TLS handle is left alone", () => {
  assertEquals(reuseCiphertextBuffer(new Socket()), false);
});
