// A log written by an earlier release's library: records of every kind, and the generation and
// leader that a replica has accepted (its promises).

import { assertEquals } from "@std/assert";
import { LogStore, RealDisk } from "@felix/storage";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { expected, unpack } from "./archive.ts";

Deno.test("a replicated 0.1.0 log keeps its records, generation history and vote", async () => {
  await using folder = await temporaryFolder();
  await unpack("library", folder.path);
  const store = await LogStore.open({
    disk: new RealDisk(),
    root: folder.path,
    nowMicros: () => Date.now() * 1000,
    owner: "test",
  });
  const key = { tenant: "t1", namespace: "made-up", name: "replicated", shard: 0 };
  const log = await store.openLog("streams", key);
  const { records } = await log.read(0, { maxBytes: 1 << 20 });
  const { history, accepted, commit } = log.generations;
  const found = {
    tail: log.tail,
    history,
    accepted,
    commit,
    records: records.map(({ offset, kind, timestampMicros: micros, tag, payload }) => ({
      offset,
      kind,
      micros,
      tag: tag && { ...tag, producerId: `${tag.producerId}`, sequence: `${tag.sequence}` },
      payload: payload.toBase64(),
    })),
  };
  assertEquals(found, await expected("library"));
  await store.close();
});
