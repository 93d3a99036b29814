// The stream contract of all engines: data in both directions, half close, cancel, reset, long
// sequences of streams, and stream limits.

import { assert, assertEquals, assertLess } from "@std/assert";
import type { ByteStream, Connection } from "./mod.ts";
import {
  assertStopped,
  bytesOf,
  eachPair,
  failureOf,
  opened,
  pattern,
  pause,
  readAll,
  readExactly,
  textOf,
  until,
} from "./testing/pair.ts";

/** Echoes every bidirectional stream until the connection ends. */
async function echo(connection: Connection): Promise<void> {
  for (;;) {
    const stream = await connection.acceptBidirectional();
    if (stream === null) return;
    await stream.write(await readAll(stream));
    await stream.finish();
  }
}

eachPair("bidirectional streams carry bytes from either side", async ({ client, server }) => {
  for (const [from, to] of [[client, server], [server, client]] as const) {
    const near = await from.openBidirectional();
    await near.write(bytesOf("ask "));
    await near.write(bytesOf("twice"));
    await near.finish();
    const far = await to.acceptBidirectional();
    assert(far !== null);
    assertEquals(textOf(await readAll(far)), "ask twice");
    await far.write(bytesOf("answer"));
    await far.finish();
    assertEquals(textOf(await readAll(near)), "answer");
    assertEquals(await near.read(new Uint8Array(1)), null, "an end stays an end");
  }
});

eachPair("one-way streams carry bytes from either side", async ({ client, server }) => {
  for (const [from, to] of [[client, server], [server, client]] as const) {
    const near = await from.openUnidirectional();
    await near.write(bytesOf("one way"));
    await near.finish();
    const far = await to.acceptUnidirectional();
    assert(far !== null);
    assertEquals(textOf(await readAll(far)), "one way");
  }
});

eachPair("a read returns a view of the memory it was given", async ({ client, server }) => {
  const [near, far] = await opened(client, server);
  let memory = new Uint8Array(1024);
  for (let round = 0; round < 3; round++) {
    await near.write(pattern(100, round));
    const view = await far.read(memory.subarray(24, 24 + 100));
    assert(view !== null);
    assertEquals(view.byteOffset, 24);
    assertEquals(view.buffer.byteLength, 1024);
    assertEquals(view.slice(), pattern(100, round));
    memory = new Uint8Array(view.buffer);
  }
  await Promise.all([near.finish(), far.finish()]);
});

eachPair(
  "one direction of a stream can end while the other stays open",
  async ({ client, server }) => {
    const [near, far] = await opened(client, server);
    await near.finish();
    assertEquals(await far.read(new Uint8Array(8)), null);
    for (let round = 0; round < 5; round++) {
      await far.write(bytesOf(`late ${round} `));
      await pause(2);
    }
    await far.finish();
    assertEquals(textOf(await readAll(near)), "late 0 late 1 late 2 late 3 late 4 ");
    assertEquals((await failureOf(near.write(bytesOf("x")))).code, "stream_closed");
    await near.finish(); // A second `finish` is a no-op.
  },
);

eachPair(
  "a stream that is opened and finished without data reads as end-of-stream",
  async ({ client, server }) => {
    const near = await client.openBidirectional();
    await near.finish();
    const far = await server.acceptBidirectional();
    assert(far !== null);
    assertEquals(await far.read(new Uint8Array(8)), null);
    await far.finish();
    assertEquals(await near.read(new Uint8Array(8)), null);
  },
);

eachPair(
  "cancelling a stream fails the peer's writes with stream_stopped",
  async ({ client, server }) => {
    const [near, far] = await opened(client, server);
    far.cancel();
    assertEquals((await failureOf(far.read(new Uint8Array(8)))).code, "stream_closed");
    await assertStopped(near);
    assertEquals((await failureOf(near.write(bytesOf("x")))).code, "stream_stopped");
    // The opposite direction of the stream still works.
    await far.write(bytesOf("still here"));
    await far.finish();
    assertEquals(textOf(await readAll(near)), "still here");
  },
);

eachPair("cancel ends a waiting read, and the writer learns of it", async ({ client, server }) => {
  const [near, far] = await opened(client, server);
  const waiting = failureOf(far.read(new Uint8Array(8)));
  far.cancel();
  far.cancel();
  assertEquals((await waiting).code, "stream_closed");
  await assertStopped(near);
});

eachPair(
  "a reset reaches the peer as a reset, or as end-of-stream if unsupported",
  async ({ client, server, transport }) => {
    const [near, far] = await opened(client, server);
    near.reset(42);
    near.reset(43);
    assertEquals((await failureOf(near.write(bytesOf("x")))).code, "stream_closed");
    if (transport.canReset) {
      const failure = await failureOf(far.read(new Uint8Array(8)));
      assertEquals(failure.code, "stream_reset");
      assertEquals(failure.applicationCode, 42);
    } else {
      assertEquals(await far.read(new Uint8Array(8)), null);
    }
    await far.write(bytesOf("the other half is open"));
    await far.finish();
    assertEquals(textOf(await readAll(near)), "the other half is open");
  },
);

eachPair("a thousand sequential streams leak no stream credit", async ({ client, server }) => {
  const serving = echo(server);
  for (let round = 0; round < 1000; round++) {
    const stream = await client.openBidirectional();
    await stream.write(bytesOf(`round ${round}`));
    await stream.finish();
    assertEquals(textOf(await readAll(stream, 64)), `round ${round}`);
  }
  client.close();
  await serving;
}, { server: { maxBidirectionalStreams: 16 } });

eachPair("cancelled and reset streams release their stream credit", async ({ client, server }) => {
  for (let round = 0; round < 40; round++) {
    const near = await client.openBidirectional();
    await near.write(bytesOf("x"));
    const far = await server.acceptBidirectional();
    assert(far !== null);
    await far.write(bytesOf("bye"));
    // Like a server that refuses a request: respond, finish, and discard further input.
    await far.finish();
    far.cancel();
    assertEquals(textOf(await readAll(near)), "bye");
    if (round % 2 === 0) await near.finish();
    else near.reset(1);
  }
}, { server: { maxBidirectionalStreams: 8 } });

eachPair(
  "opening a stream beyond the peer's limit waits until another one ends",
  async ({ client, server }) => {
    const held: [ByteStream, ByteStream][] = [];
    for (let index = 0; index < 3; index++) held.push(await opened(client, server));
    let late: ByteStream | null = null;
    const opening = client.openBidirectional().then((stream) => late = stream);
    await pause(200);
    assertEquals(late, null, "a fourth stream must wait");
    const [near, far] = held[0]!;
    await near.finish();
    assertEquals(await far.read(new Uint8Array(8)), null);
    await far.finish();
    assertEquals(await near.read(new Uint8Array(8)), null);
    const stream = await opening;
    await stream.write(bytesOf("let in"));
    await stream.finish();
    const accepted = await server.acceptBidirectional();
    assert(accepted !== null);
    assertEquals(textOf(await readAll(accepted)), "let in");
  },
  { server: { maxBidirectionalStreams: 3 } },
);

eachPair("one-way streams have a limit of their own", async ({ client, server }) => {
  for (let index = 0; index < 2; index++) {
    await (await server.openUnidirectional()).write(bytesOf(`${index}`));
  }
  let late = false;
  const opening = server.openUnidirectional().then(async (stream) => {
    late = true;
    await stream.write(bytesOf("2"));
    await stream.finish();
  });
  await pause(200);
  assert(!late, "a third one-way stream must wait");
  await server.openBidirectional(); // The limit does not affect bidirectional streams.
  const first = await client.acceptUnidirectional();
  assert(first !== null);
  assertEquals(textOf(await readExactly(first, 1)), "0");
  client.close();
  assertEquals((await failureOf(opening)).code, "connection_closed");
}, { client: { maxUnidirectionalStreams: 2 } });

eachPair("transfers of many sizes arrive byte for byte", async ({ client, server }) => {
  const serving = echo(server);
  for (const size of [1, 1200, 65_536, 65_537, 262_144, 1_048_576]) {
    const sent = pattern(size, size);
    const stream = await client.openBidirectional();
    await Promise.all([stream.write(sent), stream.finish()]);
    const received = await readAll(stream);
    assertEquals(received.byteLength, size);
    assert(received.every((byte, index) => byte === sent[index]), `content of ${size} bytes`);
  }
  client.close();
  await serving;
});

eachPair("data of many concurrent streams is never mixed up", async ({ client, server }) => {
  const serving = (async () => {
    for (;;) {
      const stream = await server.acceptBidirectional();
      if (stream === null) return;
      void readAll(stream).then(async (bytes) => {
        await stream.write(bytes);
        await stream.finish();
      });
    }
  })();
  await Promise.all(Array.from({ length: 50 }, async (_, index) => {
    const sent = pattern(20_000 + index, index);
    const stream = await client.openBidirectional();
    await stream.write(sent);
    await stream.finish();
    assertEquals(await readAll(stream), sent);
  }));
  client.close();
  await serving;
});

eachPair(
  "a paused reader applies backpressure to its writer and loses no data",
  async ({ client, server }) => {
    const chunk = pattern(65_536, 7);
    const total = 48 * 1024 * 1024;
    const [near, far] = await opened(client, server);
    let written = 0;
    const writing = (async () => {
      for (; written < total; written += chunk.byteLength) await near.write(chunk);
      await near.finish();
    })();
    let last = -1;
    await until(async () => {
      const before = last;
      last = written;
      await pause(400);
      return before === written;
    }, "the writer stalls");
    // With no reader, the writer got only as far as the receive windows and send buffer allow.
    assertLess(written, 16 * 1024 * 1024);
    let received = 0;
    let buffer = new Uint8Array(65_536);
    for (;;) {
      const view = await far.read(buffer);
      if (view === null) break;
      for (let at = 0; at < view.byteLength; at += 997) {
        assertEquals(view[at], chunk[(received + at) % chunk.byteLength], "content");
      }
      received += view.byteLength;
      buffer = new Uint8Array(view.buffer);
    }
    assertEquals(received, total);
    await writing;
  },
  {
    server: { connectionWindowBytes: 2 * 1024 * 1024, streamWindowBytes: 1024 * 1024 },
  },
);

eachPair("a transfer completes with BBR", async ({ client, server }) => {
  const [near, far] = await opened(client, server);
  const sending = near.write(pattern(3_000_000)).then(() => near.finish());
  assertEquals((await readAll(far)).length, 3_000_000);
  await sending;
}, { client: { congestionControl: "bbr" }, server: { congestionControl: "bbr" } });
