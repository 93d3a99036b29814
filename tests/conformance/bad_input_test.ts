// Tests spec/wire.md §10 row by row against a real broker: the response, whether the stream stays
// open, and that the connection always does.

import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { BAD_FRAME_ROWS } from "./bad_frame_rows.ts";
import type { BadInputRow, Expected } from "./bad_input_row.ts";
import { BAD_REQUEST_ROWS } from "./bad_request_rows.ts";
import { type RawFrame, readAck, readJson } from "./frames.ts";
import { RawConnection, type RawStream } from "./raw_client.ts";

function assertAnswer(frame: RawFrame | null, expected: Expected): void {
  if (frame === null) throw new RangeError(`no answer; expected ${JSON.stringify(expected)}`);
  const isJson = "json" in expected;
  const answer: object = isJson ? readJson(frame) : readAck(frame);
  const wanted = isJson ? expected.json : expected.ack;
  const seen = Object.keys(wanted).map((name) => [name, Reflect.get(answer, name)]);
  assertEquals(Object.fromEntries(seen), { ...wanted }, JSON.stringify(answer));
}

/** Asserts that the stream still serves an ordinary request, with no other frame before it. */
async function assertContinues(stream: RawStream): Promise<void> {
  const question = {
    type: "stream_shards",
    tenant_id: "t1",
    namespace: "default",
    stream: "events",
    request_id: 4711,
  };
  assertEquals(await stream.ask(question), {
    type: "stream_shards_view",
    shards: 1,
    request_id: 4711,
  });
}

async function runRow(connection: RawConnection, row: BadInputRow): Promise<void> {
  const stream = row.offer === null ? await connection.open() : await connection.stream(row.offer);
  if (row.then === "ends") await stream.offer(row.send);
  else await stream.send(row.send);
  if (row.finish) await stream.finish();
  if (row.answer !== undefined) assertAnswer(await stream.next(row.name), row.answer);
  if (row.then === "continues") {
    await assertContinues(stream);
    await stream.finish();
  }
  assertEquals(await stream.rest(), []);
}

Deno.test("bad input on a bidirectional stream leaves the connection usable", async (test) => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  for (const row of [...BAD_FRAME_ROWS, ...BAD_REQUEST_ROWS]) {
    await test.step(`${row.name}: ${row.then}`, async () => {
      await runRow(connection, row);
      await connection.assertServes();
    });
  }
  assertEquals(broker.stderr, "");
});
