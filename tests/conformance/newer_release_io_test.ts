// A broker finds logs that a newer release wrote (spec/storage.md §3.1, spec/jobs.md §6).

import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { readdirSync } from "node:fs";
import { crc32 } from "node:zlib";
import { connectTo } from "../support/dev_client.ts";
import { felixConnectedTo } from "../support/felix_command.ts";
import { DevBroker } from "../support/servers.ts";

/** Gives the segments of the journal of the stream `events` a later version. */
function upgradeJournal(state: string): void {
  const files = readdirSync(state, { recursive: true, encoding: "utf8" })
    .filter((file) => /groups\/.*events.*\.log$/.test(file));
  assert(files.length > 0);
  for (const file of files) {
    const bytes = Deno.readFileSync(`${state}/${file}`);
    const view = new DataView(bytes.buffer);
    view.setUint16(4, 99);
    view.setUint32(24, crc32(bytes.subarray(0, 24)));
    Deno.writeFileSync(`${state}/${file}`, bytes);
  }
}

Deno.test("a newer release's journal is reported as such, and hides no other queue", async () => {
  await using broker = await DevBroker.start({ durable: true });
  {
    await using client = await connectTo(broker);
    for (const name of ["events", "wide"]) await client.queue(name).add(1, { delayMs: 3_600_000 });
  }
  await broker.stop();
  upgradeJournal(broker.state);
  await broker.restart();

  await using client = await connectTo(broker);
  const [events, wide] = await client.queues();
  assertEquals([events!.name, wide!.name, wide!.counts.delayed], ["events", "wide", 1]);
  assertEquals(assertThrows(() => events!.counts, FelixError, "newer release"), events!.error);
  await assertRejects(() => client.queue("events").counts(), FelixError, "newer release");
  const { code, out, err } = await felixConnectedTo(broker)("queue list");
  assert(code !== 0 && out.includes("wide"), out);
  assertMatch(err, /events: .*newer release/);
  const output = broker.stdout + broker.stderr;
  assertMatch(output, /newer_release/);
  assert(!/corruption|repair/.test(output), output);
});
