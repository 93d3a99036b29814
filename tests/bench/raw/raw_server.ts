// The baseline QUIC server: transfers a workload's bytes with no broker logic. Its rate is the
// upper bound of the machine and the QUIC engine, against which a broker's overhead is measured.
//
// Run by the harness: raw_server.ts CERT_FILE KEY_FILE [FILE]
// With FILE it appends what it receives there, and responds once that is fsynced.

import { sendLine, untilStdinEnds } from "../worker.ts";
import { decodePreamble, type Preamble, PREAMBLE_BYTES, RawMode } from "./preamble.ts";
import { DurableFile } from "./durable_file.ts";
import { eachBidirectional, listen, readAll } from "./quic.ts";

type Writer = WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;

/** Read buffer size, large enough for many pipelined requests. */
const READ_BYTES = 16 * 1024;
/** Read buffer size for a bulk publisher, and the number of buffers being relayed at once. */
const RELAY_READ_BYTES = 64 * 1024;
const RELAY_BUFFERS = 4;
/**
 * Number of relay buffers when the server also writes to a file. It exceeds `RELAY_BUFFERS` because
 * a buffer stays in use until its fsync, and group commit needs more to reach full rate.
 */
const DURABLE_RELAY_BUFFERS = 32;

/** Bytes per write in `send` mode, and the maximum number of such writes in flight. */
const SEND_BYTES = 64 * 1024;
const SENDS_IN_FLIGHT = 4;

/** Zeroes to answer with; content does not matter, only its length. */
const answers = new Uint8Array(1 << 20);

/** Subscribers of the one topic, by the connection that owns them. */
type Topic = Map<Deno.QuicConn, Writer[]>;

function serveConnection(
  connection: Deno.QuicConn,
  topic: Topic,
  storage: DurableFile | null,
): void {
  connection.closed.catch(() => {}).finally(() => topic.delete(connection));
  void eachBidirectional(connection, async (stream) => {
    const reader = stream.readable.getReader({ mode: "byob" });
    const first = await reader.read(new Uint8Array(PREAMBLE_BYTES), { min: PREAMBLE_BYTES });
    if (first.value === undefined || first.done) return;
    reader.releaseLock();
    const preamble = decodePreamble(first.value);
    const writer = stream.writable.getWriter();
    const { mode } = preamble;
    if (mode === RawMode.publish || mode === RawMode.echo && storage !== null) {
      await relay(stream.readable, writer, preamble, topic, storage);
    } else if (mode === RawMode.echo) await echo(stream.readable, writer, preamble);
    if (preamble.mode === RawMode.send) await send(writer, preamble);
    if (preamble.mode === RawMode.subscribe) {
      topic.set(connection, await openSubscribers(connection, preamble.count));
      await writer.write(answers.subarray(0, 1));
    }
  }).catch(() => {});
}

/** Opens `count` one-way streams, and writes a byte to each so that the client sees it. */
async function openSubscribers(connection: Deno.QuicConn, count: number): Promise<Writer[]> {
  const writers: Writer[] = [];
  for (let index = 0; index < count; index++) {
    const stream = await connection.createUnidirectionalStream();
    const writer = stream.getWriter() as Writer;
    await writer.write(answers.subarray(0, 1));
    writers.push(writer);
  }
  return writers;
}

/** For each read, answers all complete requests in it with a single write. */
async function echo(
  readable: ReadableStream<Uint8Array<ArrayBuffer>>,
  writer: Writer,
  preamble: Preamble,
): Promise<void> {
  let pending = 0;
  await readAll(readable, READ_BYTES, (bytes) => {
    pending += bytes.byteLength;
    const whole = Math.floor(pending / preamble.requestBytes);
    if (whole === 0) return bytes.byteLength;
    pending -= whole * preamble.requestBytes;
    return writer.write(answers.subarray(0, whole * preamble.answerBytes)).then(() =>
      bytes.byteLength
    );
  });
}

/** Sends `count` times `requestBytes` bytes, a few writes at a time, and closes the stream. */
async function send(writer: Writer, { requestBytes, count }: Preamble): Promise<void> {
  const writes: Promise<void>[] = [];
  let left = requestBytes * count;
  while (left > 0) {
    if (writes.length === SENDS_IN_FLIGHT) await writes.shift();
    const bytes = Math.min(left, SEND_BYTES);
    writes.push(writer.write(answers.subarray(0, bytes)));
    left -= bytes;
  }
  await Promise.all(writes);
  await writer.close();
}

/** Relays what a publisher sends to every subscriber, and acknowledges each complete frame. */
async function relay(
  readable: ReadableStream<Uint8Array<ArrayBuffer>>,
  writer: Writer,
  preamble: Preamble,
  topic: Topic,
  storage: DurableFile | null,
): Promise<void> {
  const reader = readable.getReader({ mode: "byob" });
  const subscribers = [...topic.values()].flat();
  const outgoing: Promise<ArrayBuffer>[] = [];
  const buffers = storage === null ? RELAY_BUFFERS : DURABLE_RELAY_BUFFERS;
  const free = Array.from({ length: buffers }, () => new ArrayBuffer(RELAY_READ_BYTES));
  let pending = 0;
  for (;;) {
    const buffer = free.pop() ?? await outgoing.shift() ?? new ArrayBuffer(RELAY_READ_BYTES);
    const { value, done } = await reader.read(new Uint8Array(buffer));
    if (done || value === undefined) return;
    const writes: Promise<void>[] = subscribers.map((subscriber) => subscriber.write(value));
    pending += value.byteLength;
    const whole = Math.floor(pending / preamble.requestBytes);
    pending -= whole * preamble.requestBytes;
    if (whole > 0 && preamble.answerBytes > 0) {
      const answer = answers.subarray(0, whole * preamble.answerBytes);
      writes.push(
        storage === null
          ? writer.write(answer)
          : storage.keep(value).then(() => writer.write(answer)),
      );
    } else if (storage !== null) writes.push(storage.keep(value));
    outgoing.push(Promise.all(writes).then(() => value.buffer));
  }
}

if (import.meta.main) {
  const [certFile, keyFile, file] = Deno.args;
  if (certFile === undefined || keyFile === undefined) Deno.exit(2);
  const topic: Topic = new Map();
  const tls = { cert: Deno.readTextFileSync(certFile), key: Deno.readTextFileSync(keyFile) };
  const storage = file === undefined ? null : new DurableFile(file);
  const { port } = listen(tls, (connection) => serveConnection(connection, topic, storage));
  sendLine({ ready: true, port });
  await untilStdinEnds();
}
