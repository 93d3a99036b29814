// The load generator for `tls_fanout_server.ts`. Like a real client, it receives into buffers that
// an application could retain.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type TLSSocket } from "node:tls";
import { type Cell, type LoadResult, STAMP_BYTES, type Target } from "../cell.ts";
import { type PreparedLoad, serveLoad } from "../worker.ts";

/** Maximum bytes published but not yet received by the subscribers. */
const IN_FLIGHT_BYTES = 1024 * 1024;
const WARM_UP_RECORDS = 2048;

async function open({ port, caFile }: Target, subscribers: number): Promise<TLSSocket> {
  const ca = readFileSync(caFile!);
  const socket = connect({ host: "127.0.0.1", port, servername: "localhost", ca });
  socket.setNoDelay(true).write(Uint8Array.of(subscribers));
  await once(socket, "data");
  return socket;
}

async function prepare(cell: Cell, target: Target): Promise<PreparedLoad> {
  if (cell.kind !== "fanout") throw new TypeError(`no bare TLS fan-out for ${cell.kind}`);
  const { fanout, payloadBytes } = cell;
  const recordBytes = STAMP_BYTES + payloadBytes;
  const batch = new Uint8Array(recordBytes * cell.batch);
  const [subscriber, publisher] = [await open(target, fanout), await open(target, 0)];

  function run(records: number): Promise<LoadResult> {
    const { promise, resolve } = Promise.withResolvers<LoadResult>();
    const [started, total] = [performance.now(), records * recordBytes];
    let [sent, received] = [0, 0];
    const publish = (): void => {
      for (; sent < Math.min(total, received / fanout + IN_FLIGHT_BYTES); sent += batch.length) {
        publisher.write(batch);
      }
    };
    subscriber.removeAllListeners("data").on("data", ({ length }: Uint8Array) => {
      received += length;
      if (received < total * fanout) return publish();
      const [completed, elapsedMs] = [received / recordBytes, performance.now() - started];
      resolve({ completed, expected: records * fanout, elapsedMs, p50Ms: null, p99Ms: null });
    });
    publish();
    return promise;
  }

  await run(WARM_UP_RECORDS);
  return {
    run: () => run(cell.records),
    finish: () => Promise.resolve([subscriber, publisher].forEach((socket) => socket.destroy())),
  };
}

if (import.meta.main) await serveLoad(prepare);
