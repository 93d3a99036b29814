// The JetStream load, through its JavaScript client with TLS: acknowledged publishes to a
// file-backed stream, and an ordered read of it. In the ingest workload a batch is that many single
// publishes, with our client's limit on bytes in flight. The acked workload uses JetStream's atomic
// batches, which have one ack each.

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import type { JetStreamClient, JetStreamManager, StreamConfig } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import type { Cell, LoadResult, ReplayCell, Target } from "../cell.ts";
import { type PreparedLoad, serveLoad } from "../worker.ts";
import { keepInFlight, recordsInFlight, runAcked, runPeer, times } from "./in_flight.ts";

const STREAM = "bench";
export const SUBJECT = "bench.records";
const PULL_RECORDS = 4096;

async function replay(client: JetStreamClient, cell: ReplayCell): Promise<LoadResult> {
  const started = performance.now();
  const consumer = await client.consumers.get(STREAM);
  const messages = await consumer.consume({ max_messages: PULL_RECORDS });
  let completed = 0;
  for await (const _message of messages) if (++completed === cell.records) break;
  const elapsedMs = performance.now() - started;
  return { completed, expected: cell.records, elapsedMs, p50Ms: null, p99Ms: null };
}

/** Creates the benchmark's stream and returns its name. Used when the target names no stream. */
export async function makeStream(
  manager: JetStreamManager,
  settings: Partial<StreamConfig> = {},
): Promise<string> {
  await manager.streams.add({ ...settings, name: STREAM, subjects: [SUBJECT] });
  return STREAM;
}

/** Publishes an atomic batch: the server stores all records or none, and sends one ack. */
async function publishBatch(
  client: JetStreamClient,
  payload: Uint8Array,
  records: number,
): Promise<void> {
  const batch = await client.startBatch(SUBJECT, payload);
  for (let added = 2; added < records; added++) batch.add(SUBJECT, payload);
  await batch.commit(SUBJECT, payload, { timeout: 60_000 });
}

async function prepare(cell: Cell, target: Target): Promise<PreparedLoad> {
  if (cell.kind !== "ingest" && cell.kind !== "acked" && cell.kind !== "replay") {
    throw new TypeError(`no JetStream load for ${cell.kind}`);
  }
  const connection = await connect({
    servers: `${target.hostname}:${target.port}`,
    tls: { caFile: target.caFile ?? "" },
  });
  const manager = await jetstreamManager(connection);
  if (target.stream === undefined) await makeStream(manager);
  const client = jetstream(connection);
  const payload = new Uint8Array(cell.payloadBytes);
  const publish = (): Promise<unknown> => client.publish(SUBJECT, payload, { timeout: 60_000 });
  const finish = (): Promise<void> => connection.close();
  if (cell.kind === "replay") {
    const { payloadBytes, batch, records } = cell;
    const fill = { kind: "ingest", payloadBytes, batch, records } as const;
    await keepInFlight(recordsInFlight(fill), times(records), publish);
    return { run: () => replay(client, cell), finish };
  }
  await Promise.all(Array.from({ length: 100 }, publish));
  if (cell.kind === "acked" && cell.batch !== undefined) {
    const { batch } = cell;
    const publishAll = () => publishBatch(client, payload, batch);
    return { run: () => runAcked(cell, cell.durationMs, publishAll), finish };
  }
  if (cell.kind === "acked") return { run: () => runAcked(cell, cell.durationMs, publish), finish };
  return { run: () => runPeer(cell, publish), finish };
}

if (import.meta.main) await serveLoad(prepare);
