// The load generator for `tls_replica.ts`. A publish is just its payload bytes, and counts as
// acknowledged once the server's durable byte count covers them.

import { readFileSync } from "node:fs";
import { connect, type TLSSocket } from "node:tls";
import type { Cell, Target } from "../cell.ts";
import { runAcked } from "../load/in_flight.ts";
import { type PreparedLoad, serveLoad } from "../worker.ts";

const COUNT_BYTES = 8;

/** Reports how many bytes of this connection are durable. */
export function sendCount(socket: TLSSocket, bytes: number): void {
  socket.write(new Uint8Array(Float64Array.of(bytes).buffer));
}

/** Connects to a replica, and passes its latest reported durable byte count to `onCount`. */
export function connectCounting(
  port: number,
  caFile: string,
  onCount: (bytes: number) => void,
): TLSSocket {
  const ca = readFileSync(caFile);
  const socket = connect({ host: "127.0.0.1", port, servername: "localhost", ca });
  let rest = Buffer.alloc(0);
  return socket.setNoDelay(true).on("error", () => {}).on("data", (chunk: Buffer) => {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.length - bytes.length % COUNT_BYTES;
    rest = bytes.subarray(end);
    if (end > 0) onCount(bytes.readDoubleLE(end - COUNT_BYTES));
  });
}

function prepare(cell: Cell, { port, caFile }: Target): Promise<PreparedLoad> {
  if (cell.kind !== "acked") throw new TypeError(`no bare TLS load for ${cell.kind}`);
  const batch = new Uint8Array(cell.payloadBytes * (cell.batch ?? 1));
  const waiting: (() => void)[] = [];
  let acknowledged = 0;
  const socket = connectCounting(port, caFile!, (bytes) => {
    for (; acknowledged + batch.length <= bytes; acknowledged += batch.length) waiting.shift()!();
  });
  const publish = (): Promise<void> => {
    if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    socket.write(batch);
    return new Promise((resolve) => waiting.push(resolve));
  };
  return Promise.resolve({
    run: () => runAcked(cell, cell.durationMs, publish),
    finish: () => Promise.resolve(void socket.destroy()),
  });
}

if (import.meta.main) await serveLoad(prepare);
