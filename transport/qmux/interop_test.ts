// The QMux core against an independent implementation, npm's `@moq/qmux`. That one exchanges
// records as messages, without their size prefix.

import Session from "@moq/qmux";
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { pattern, readAll } from "../testing/pair.ts";
import { RecordReader } from "./record_reader.ts";
import { QmuxSession } from "./session.ts";

function connectedPair(): { ours: QmuxSession; theirs: Session } {
  let toTheirs: RecordReader;
  const readable = new ReadableStream<Uint8Array<ArrayBuffer>>({
    start: (queue) => void (toTheirs = new RecordReader((record) => queue.enqueue(record.slice()))),
  });
  const flush = () => queueMicrotask(() => toTheirs.push(ours.takeOutput()));
  const windows = { connectionWindowBytes: 400_000 };
  const ours: QmuxSession = new QmuxSession("server", windows, {
    nowMs: () => performance.now(),
    onEstablished: flush,
    onOutput: flush,
    onEnd: flush,
  });
  const writable = new WritableStream<Uint8Array>({
    write(record) {
      ours.receive(Uint8Array.of(0x40 | record.length >> 8, record.length));
      ours.receive(record);
    },
  });
  const theirs = new Session({
    url: "",
    opened: Promise.resolve({ readable, writable, protocol: "qmux-02", extensions: "" }),
    closed: new Promise(() => {}),
    close: () => {},
  });
  return { ours, theirs };
}

Deno.test("qmux: exchanges streams larger than the windows with @moq/qmux", async () => {
  const { ours, theirs } = connectedPair();
  await theirs.ready;
  const sent = pattern(2_000_000);
  const assertArrives = async (from: ReadableStream) =>
    assertEquals(Buffer.compare(await new Response(from).bytes(), sent), 0);

  const near = await theirs.createBidirectionalStream();
  const writing = new Blob([sent]).stream().pipeTo(near.writable);
  const far = (await ours.accept("bidirectional"))!;
  await Promise.all([
    writing,
    far.write(await readAll(far)),
    far.finish(),
    assertArrives(near.readable),
  ]);

  ours.tick();
  const oneWay = await ours.open("unidirectional");
  const incoming = theirs.incomingUnidirectionalStreams.getReader().read();
  await Promise.all([
    oneWay.write(sent),
    oneWay.finish(),
    incoming.then(({ value }) => assertArrives(value!)),
  ]);

  ours.close(5, "bye");
  assertEquals(await theirs.closed, { closeCode: 5, reason: "bye" });
});
