// A minimal fan-out over TLS: writes the publisher's bytes to the subscribers' shared connection,
// once per subscriber. It has no framing, and leaves flow control to the load generator. Arguments:
// certificate and key. A connection's first byte is its subscriber count (0: publisher).

import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import { sendLine, untilStdinEnds } from "../worker.ts";

const [cert, key] = Deno.args as [string, string];
let subscribers: TLSSocket[] = [];

function serve(socket: TLSSocket): void {
  socket.setNoDelay(true).on("error", () => {}).once("data", ([count]: Uint8Array) => {
    if (count! > 0) subscribers = new Array(count).fill(socket);
    socket.write(Uint8Array.of(0));
    socket.on("data", (chunk: Uint8Array) => {
      for (const subscriber of subscribers) subscriber.write(chunk);
    });
  });
}

const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, serve);
server.listen(0, "127.0.0.1", () => sendLine({ port: (server.address() as AddressInfo).port }));
await untilStdinEnds();
