// A minimal replicated log over TLS: appends incoming bytes to a file, forwards them to the
// followers, and reports how many bytes a majority has fsynced. It has no framing, checksums or
// recovery, and serves one connection at a time. Arguments: certificate, key, CA file, data file,
// and the ports of its followers.

import { fdatasync, openSync, readFileSync, writeSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import { sendLine, untilStdinEnds } from "../worker.ts";
import { connectCounting, sendCount } from "./tls_load.ts";

const [cert, key, caFile, path, ...ports] = Deno.args as [string, string, string, string];
const file = openSync(path, "a");

function serve(socket: TLSSocket): void {
  let [written, synced, followed, reported] = [0, 0, 0, 0];
  let isSyncing = false;
  const report = (): void => {
    const committed = ports.length === 0 ? synced : Math.min(synced, followed);
    if (committed > reported) sendCount(socket, reported = committed);
  };
  const followers = (ports as string[]).map((port) =>
    connectCounting(Number(port), caFile, (bytes) => {
      followed = Math.max(followed, bytes);
      report();
    })
  );
  const sync = (): void => {
    const target = written;
    fdatasync(file, (error) => {
      if (error !== null) throw error;
      synced = target;
      report();
      isSyncing = written > synced;
      if (isSyncing) sync();
    });
  };
  socket.setNoDelay(true).on("error", () => {});
  socket.on("data", (chunk: Uint8Array) => {
    for (const follower of followers) follower.write(chunk);
    for (let at = 0; at < chunk.length;) at += writeSync(file, chunk, at);
    written += chunk.length;
    // Defer the fsync to a microtask, so that all data that arrives in this tick shares it.
    if (!isSyncing) queueMicrotask(sync);
    isSyncing = true;
  });
  socket.on("close", () => followers.forEach((follower) => follower.destroy()));
}

const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, serve);
server.listen(0, "127.0.0.1", () => sendLine({ port: (server.address() as AddressInfo).port }));
await untilStdinEnds();
