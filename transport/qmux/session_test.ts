// The QMux core without sockets: bytes captured from other implementations, violations, fairness,
// random transfers and random input.

import { assert, assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import { Buffer } from "node:buffer";
import { bytesOf, pattern, readAll, textOf } from "../testing/pair.ts";
import type { CloseInfo, CommonOptions } from "../transport.ts";
import { type Frame, parseRecord, VIOLATION } from "./frames.ts";
import { RecordReader } from "./record_reader.ts";
import { QmuxSession } from "./session.ts";

const hex = (text: string) => new Uint8Array(Buffer.from(text.replace(/\s/g, ""), "hex"));
const sized = (bytes: Uint8Array) => Uint8Array.of(0x40, bytes.length, ...bytes);

/** Transport parameters as the Rust crate `qmux` 0.6.6 sends them. */
const PARAMETERS = `ff5153300d0a0d0a 37 010480007530 040480100000 050480040000 060480040000
  070480040000 08024064 09024064 20027ffe c571c59429cd0845027ffe 1d00`;
const PING = "f48c67529ef8c7bd";

class End {
  readonly session: QmuxSession;
  ended: CloseInfo | null = null;
  hasOutput = true;

  constructor(role: "client" | "server", options: CommonOptions = {}, later?: (() => void)[]) {
    this.session = new QmuxSession(role, options, {
      nowMs: () => 0,
      onEstablished: () => {},
      onOutput: () => this.hasOutput = true,
      onEnd: (info) => this.ended = info,
      ...later && { afterOutput: (run) => later.push(run) },
    });
  }

  feed(...records: string[]): this {
    for (const record of records) this.session.receive(sized(hex(record)));
    return this;
  }

  frames(): Frame[] {
    const frames: Frame[] = [];
    new RecordReader((record) => frames.push(...parseRecord(record))).push(
      this.session.takeOutput(),
    );
    return frames;
  }
}

/** Shuttles output between both ends until `work` is done; fails on a deadlock. */
async function carry<T>(a: End, b: End, work: Promise<T>, chunkBytes = 65_536): Promise<T> {
  let isDone = false;
  work.finally(() => isDone = true).catch(() => {});
  for (let idleTurns = 0; !isDone; idleTurns++) {
    assertLess(idleTurns, 1000, "deadlock");
    for (const [from, to] of [[a, b], [b, a]] as const) {
      if (!from.hasOutput) continue;
      from.hasOutput = false;
      const bytes = from.session.takeOutput();
      for (let at = 0; at < bytes.length; at += chunkBytes) {
        to.session.receive(bytes.subarray(at, at + chunkBytes));
        idleTurns = 0;
      }
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
  return await work;
}

Deno.test("qmux: reads and writes the bytes captured from other implementations", async () => {
  const captured = ["0e 00 00 02 6869", "0e 00 02 01 21", "0f 00 03 00"];
  const server = new End("server").feed(PARAMETERS, ...captured);
  server.frames();
  const stream = (await server.session.accept("bidirectional"))!;
  await Promise.all([stream.write(bytesOf("hi")), stream.write(bytesOf("!")), stream.finish()]);
  server.session.receive(hex(`09 ${PING} 07`));
  const expected = [...captured, "f48c67529ef8c7be 07"].flatMap((text) => [...sized(hex(text))]);
  assertEquals([...server.session.takeOutput()], expected);
  server.feed("1d 05 03 627965");
  assertEquals(server.ended, { by: "peer", applicationCode: 5, reason: "bye" });
  assertEquals(textOf(await readAll(stream)), "hi!");
});

Deno.test("qmux: the reads of many streams complete in parts, and all at the end", async () => {
  const later: (() => void)[] = [];
  const server = new End("server", {}, later).feed(PARAMETERS);
  const frames = (type: string, data: string) =>
    Array.from({ length: 90 }, (_, at) => `${type} ${(0x4000 + 4 * at).toString(16)} ${data}`);
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  server.feed(...frames("08", ""));
  await turn();
  while (later.length > 0) later.shift()!();
  let reads = 0;
  for (let count = 0; count < 90; count++) {
    const stream = await server.session.accept("bidirectional");
    void stream!.read(new Uint8Array(8)).then((view) => reads += view!.length);
  }
  const counts = [];
  for (const step of [() => server.feed(...frames("08", "21")), () => later.shift()!()]) {
    step();
    await turn();
    counts.push(reads);
  }
  server.session.lose("gone");
  await turn();
  assertEquals([...counts, reads], [30, 60, 90]);
});

const SMALL = { connectionWindowBytes: 16, maxBidirectionalStreams: 10 };

Deno.test("qmux: a protocol violation closes the connection with the matching error code", () => {
  const nineStreams = Array.from(
    { length: 9 },
    (_, index) => `08 ${(4 * index).toString(16).padStart(2, "0")} 0102`,
  );
  const rows: [keyof typeof VIOLATION, ...string[]][] = [
    ["flowControl", PARAMETERS, "08 00 010203"],
    ["flowControl", PARAMETERS, ...nineStreams],
    ["flowControl", PARAMETERS, "04 00 00 ffffffffffffffff"],
    ["streamLimit", PARAMETERS, "08 28"],
    ["streamLimit", PARAMETERS, "08 fffffffffffffffc"],
    ["streamState", PARAMETERS, "08 01"],
    ["streamState", PARAMETERS, "05 02 00"],
    ["finalSize", PARAMETERS, "09 00", "08 00 01"],
    ["finalSize", PARAMETERS, "08 00 01", "04 00 00 00"],
    ["encoding", PARAMETERS, "0a 00 05 01"],
    ["encoding", PARAMETERS, "01"],
    ["parameter", "ff5153300d0a0d0a 02 0200"],
    ["parameter", "ff5153300d0a0d0a 0a c571c59429cd0845 01 01"],
    ["protocol", "08 00"],
    ["protocol", PARAMETERS, PARAMETERS],
    ["protocol", PARAMETERS, "0c 00 01 01"],
    ["protocol", PARAMETERS, `${PING} 01`, `${PING} 01`],
    ["protocol", PARAMETERS, "f48c67529ef8c7be 00"],
  ];
  for (const [name, ...records] of rows) {
    const last = new End("server", SMALL).feed(...records).frames().at(-1);
    assertEquals(last?.kind === "close" && last.code, VIOLATION[name], records.at(-1));
  }
  const server = new End("server");
  server.session.receive(hex("7fff"));
  assert(server.ended?.reason.includes("oversized"));
});

Deno.test("qmux: a flood of pings, resets and stops does not grow the output", () => {
  const server = new End("server").feed(PARAMETERS);
  for (let ping = 0x4000; ping < 0x4400; ping++) {
    server.feed(PING + ping.toString(16), "05 00 00", "04 00 00 00");
  }
  assertEquals(server.frames().map(({ kind }) => kind), ["parameters", "reset", "pong", "ping"]);
});

Deno.test("qmux: a small write overtakes a bulk write (T11)", async () => {
  const client = new End("client", { sendWindowBytes: 1 }).feed(PARAMETERS);
  (await client.session.open("bidirectional")).write(pattern(200_000));
  client.frames();
  (await client.session.open("bidirectional")).write(bytesOf("answer"));
  const sent = [1, 2, 3].flatMap(() => client.frames());
  assertEquals(sent.map((frame) => frame.kind === "stream" && frame.id), [0, 0, 4]);
});

Deno.test("qmux: unread, cancelled and reset streams do not disturb others (T11)", async () => {
  const plans = fc.record({
    windowBytes: fc.constantFrom(2000, 50_000, 1_000_000),
    sendWindowBytes: fc.constantFrom(1, 100_000),
    chunkBytes: fc.constantFrom(1, 7, 1000, 16_385, 100_000),
    readBytes: fc.integer({ min: 50, max: 40_000 }),
    unread: fc.nat(7),
    concurrent: fc.integer({ min: 1, max: 4 }),
    streams: fc.array(fc.tuple(fc.nat(40_000), fc.constantFrom("read", "read", "cancel", "reset"))),
  });
  await fc.assert(
    fc.property(plans, async (plan) => {
      const client = new End("client", { sendWindowBytes: plan.sendWindowBytes });
      const server = new End("server", {
        connectionWindowBytes: plan.windowBytes,
        streamWindowBytes: plan.windowBytes,
        maxUnidirectionalStreams: plan.concurrent,
      });
      for (let count = 0; count < plan.unread; count++) {
        client.session.open("bidirectional").then((stream) => stream.write(new Uint8Array(20_000)));
      }
      const transfers = plan.streams.map(async ([size, fate], seed) => {
        const near = await client.session.open("unidirectional");
        near.write(pattern(size, seed)).catch(() => {});
        if (fate === "reset") near.reset(1);
        else near.finish().catch(() => {});
        const far = (await server.session.accept("unidirectional"))!;
        if (fate !== "read") return far.cancel();
        assertEquals(Buffer.compare(await readAll(far, plan.readBytes), pattern(size, seed)), 0);
      });
      await carry(client, server, Promise.all(transfers), plan.chunkBytes);
      assertEquals([client.ended, server.ended], [null, null]);
    }),
    { numRuns: 40 },
  );
});

Deno.test("qmux: random input never throws, and the output stays well-formed", async () => {
  const type = fc.constantFrom(
    ..."00 04 05 08 09 0e 0f 10 11 12 15 1c 1d ff5153300d0a0d0a".split(" "),
    PING,
  );
  const field = fc.constantFrom("00", "00", "01", "02", "04", "7fff", "c0", "ffffffffffffffff");
  const record = fc.tuple(type, fc.array(field, { maxLength: 4 })).map((parts) =>
    parts.flat().join("")
  );
  await fc.assert(
    fc.property(fc.array(record), fc.uint8Array(), (records, noise) => {
      const server = new End("server", SMALL).feed(PARAMETERS, ...records);
      for (const end of [server, new End("client")]) {
        end.session.receive(sized(noise));
        end.session.receive(noise);
        assertLess(end.frames().length, 16);
      }
    }),
    { numRuns: 2000 },
  );
});

/** A connection whose client sends all that its credit allows, one round trip at a time. */
function saturated(options: CommonOptions) {
  const [client, server] = [new End("client"), new End("server", options)];
  /** Returns the bytes of data that the client has sent. */
  const roundTrip = async (): Promise<number> => {
    client.session.receive(server.session.takeOutput());
    await new Promise((resolve) => setImmediate(resolve));
    const output = client.session.takeOutput();
    let bytes = 0;
    new RecordReader((record) => {
      for (const frame of parseRecord(record)) if ("data" in frame) bytes += frame.data.length;
    }).push(output);
    server.session.receive(output);
    await new Promise((resolve) => setImmediate(resolve));
    return bytes;
  };
  /** Opens a stream that is read in its first `reads` round trips; returns the bytes of each. */
  const flood = async (reads: number, readBytes = 100_000) => {
    void client.session.open("unidirectional")
      .then((near) => near.write(new Uint8Array(1_000_000))).catch(() => {});
    const flights = [await roundTrip()];
    const far = (await server.session.accept("unidirectional"))!;
    while (flights.length <= reads) {
      await far.read(new Uint8Array(readBytes));
      flights.push(await roundTrip());
    }
    return { flights, far };
  };
  return { flood, roundTrip, client: client.session };
}

Deno.test("qmux: a window grows only while its reader keeps up (T14)", async () => {
  const { flood } = saturated({ streamWindowBytes: 1000, maxStreamWindowBytes: 32_000 });
  assertEquals((await flood(4)).flights, [1000, 32_000, 32_000, 32_000, 32_000]);
  assertEquals((await flood(3, 500)).flights, [1000, 500, 500, 500]);
  assertEquals((await saturated({ streamWindowBytes: 1000 }).flood(2)).flights, [1000, 1000, 1000]);
});

Deno.test("qmux: windows grow within the connection's, and leave some of it (T14)", async () => {
  const options = { connectionWindowBytes: 16_000, maxStreamWindowBytes: 16_000 };
  const { flood, roundTrip, client } = saturated(options);
  const first = await flood(3);
  assertEquals(first.flights, [2000, 14_000, 14_000, 14_000]);
  assertEquals((await flood(2)).flights, [2000, 2000, 2000]);
  first.far.cancel();
  await roundTrip();
  assertEquals((await flood(2)).flights, [2000, 12_000, 14_000]);
  for (let count = 0; count < 20; count++) {
    void (await client.open("unidirectional")).write(new Uint8Array(16_000));
  }
  assertEquals(2000 + 14_000 + await roundTrip() + await roundTrip(), 16_000, "unread bytes");
});

Deno.test("qmux: the first streams that grow leave growth for later ones (T14)", async () => {
  const { flood } = saturated({
    connectionWindowBytes: 256_000,
    streamWindowBytes: 2000,
    maxStreamWindowBytes: 64_000,
  });
  const windows = [];
  while (windows.length < 6) windows.push((await flood(1)).flights[1]);
  assertEquals(windows, [50_000, 38_000, 29_000, 22_250, 17_187, 16_000]);
});
