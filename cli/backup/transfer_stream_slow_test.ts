// Backups and restores on a slow link, in virtual time: only silence ends them
// (spec/replication.md §4.3).

import { assertEquals, assertGreater, assertRejects } from "@std/assert";
import { TransferStream } from "./transfer_stream.ts";
import { Client } from "@felix/client/internal";
import { connectTo } from "../../tests/support/dev_client.ts";
import { Path } from "../../tests/support/memory_broker.ts";
import { testInMemory } from "../../tests/support/permissions.ts";
import { sleep } from "../../tests/support/poll.ts";
import { DevBroker } from "../../tests/support/servers.ts";

/** A record that takes 96 s on the link. */
const RECORD = new Uint8Array(6_000_000);
const BITS_PER_SECOND = 500_000;

const shardOf = (name: string) =>
  ({ kind: "stream", tenant_id: "t1", namespace: "far", name, shard: 0 }) as const;

async function start(stack: AsyncDisposableStack) {
  const streams = ["source", "target"].map((name) => ({ name, shards: 1, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "far", streams }] }] };
  const broker = stack.use(await DevBroker.start({ durable: true, catalog }));
  const near = stack.use(await connectTo(broker, { namespace: "far" }));
  const token = await broker.mintToken(["rbac.policy.manage:cluster:*"]);
  const transport = broker.transportOver(new Path(100, BITS_PER_SECOND));
  const far = stack.use(await connectTo(broker, { token, transport }));
  const open = async () => stack.use(await TransferStream.open(Client.brokersOf(far).entry));
  await near.stream("source").publish(RECORD);
  await near.stream("source").publish("last");
  const backup = await open();
  backup.send({ type: "deno.backup_open", shard: shardOf("source"), held: [] });
  const { logs } = await backup.message("deno.backup_opened");
  return { near, open, backup, log: logs.find(({ log }) => log === "streams")! };
}

testInMemory(
  "a record that takes over a minute is backed up and restored",
  async () => {
    await using stack = new AsyncDisposableStack();
    const { near, open, backup, log } = await start(stack);
    const [pages, startMs] = [[] as Uint8Array[], performance.now()];
    while (pages.length < 2) {
      backup.send({ type: "deno.backup_read" });
      pages.push((await backup.page()).records.slice());
    }
    assertGreater(performance.now() - startMs, 90_000);
    const restore = await open();
    restore.send({ type: "deno.restore_open", shard: shardOf("target") });
    await restore.message("ok");
    restore.send({ type: "deno.restore_log", log });
    for (const page of pages) await restore.sendRecords(page);
    restore.send({ type: "deno.restore_commit" });
    await restore.message("ok");
    const { records } = await near.stream("target").read({ from: 0n });
    assertEquals(records[0]!.payload.length, RECORD.length);
  },
);

testInMemory("a transfer ends after a minute of silence", async () => {
  await using stack = new AsyncDisposableStack();
  const { backup } = await start(stack);
  await sleep(61_000);
  backup.send({ type: "deno.backup_read" });
  await assertRejects(() => backup.page(), Error, "idle for too long");
});
