// Tests the developer features of `felix dev`: the admin API, `{ create: true }`, `connect()`
// without arguments, and the `testing` entry (spec/operations.md §17, spec/client.md §17 to §19).

import { configFromEnv, connect } from "@felix/client";
import type { ConnectOptions } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { startFelix, TestBrokerError } from "../../testing.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { installFelix, Shell } from "../support/clusters/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

async function codeOf(call: Promise<unknown>): Promise<unknown> {
  return await call.then(() => "accepted", (error) => error.code);
}

testWithPermissions(
  "a test broker creates resources on demand, and cleans up when stopped",
  async (test) => {
    await using felix = await startFelix();
    const { client, admin } = felix;
    const create = { create: true };

    await test.step("the retention of `create` applies only to a new stream", async () => {
      const limited = { create: { retentionMs: 1500, retentionBytes: 1_000_000 } };
      await admin.streams.create({ name: "old" });
      await client.stream("new", limited).publish("x");
      await assertRejects(
        () => client.stream("old", limited).publish("x"),
        Error,
        "no retentionMs",
      );
      assertEquals((await admin.streams.get("old")).retention.maxAgeSeconds, null);
      assertEquals((await admin.streams.get("new")).retention, {
        maxAgeSeconds: 2,
        maxSizeBytes: 1_000_000,
      });
      for (const name of ["old", "new"]) await admin.streams.delete(name);
    });

    await test.step("with `create`, calls await the creation and keep their order", async () => {
      const orders = client.stream("orders", create);
      const sent = [0, 1, 2].map((at) => orders.publish(`${at}`));
      // `flush` waits until the stream is created and the records are sent. Reads are guaranteed to
      // see the records only after their acks.
      await client.flush();
      assertEquals((await admin.streams.get("orders")).name, "orders");
      await Promise.all(sent);
      assertEquals((await orders.read()).records.map((record) => record.text()), ["0", "1", "2"]);
      await client.cache("users", create).put("ada", "here");
      assertEquals(await client.namespace("shop").counters("hits", create).add("home", 2), 2n);
      const batcher = client.stream("batched", create).batcher();
      batcher.add("one");
      await batcher.flush();
      assertEquals((await client.stream("batched").read()).records.length, 1);
      assertEquals(await client.stream("grouped", create).group("workers").poll(), []);
      assertEquals(await Array.fromAsync(client.queue("listed", create).jobs("dead")), []);
    });

    await test.step("`create` gives shards, and refuses another count", async () => {
      const warnings: string[] = [];
      const logger = { debug() {}, info() {}, error() {}, warn: warnings.push.bind(warnings) };
      await using own = await connect({ ...felix.options, logger: logger as never });
      const three = { create: { shards: 3 } };
      await own.stream("parts", three).publish("x");
      await own.cache("parts", three).put("k", "v");
      own.queue("tasks", create);
      await own.queue("tasks", { create: { shards: 3, retentionMs: 60_000 } }).add(1);
      const made = [
        admin.streams.get("parts"),
        admin.caches.get("parts"),
        admin.streams.get("tasks"),
      ];
      assertEquals((await Promise.all(made)).map(({ shards }) => shards), [3, 3, 3]);
      assertEquals(warnings, []);
      const two = own.stream("parts", { create: { shards: 2 } });
      await assertRejects(() => two.publish("x"), Error, "has 3 shard(s), but create asks for 2");
      await assertRejects(() => own.cache("users", three).put("k", "v"), Error, "has 1 shard(s)");
      await admin.streams.delete("parts");
      await own.stream("parts", { create: { shards: 4 } }).publish("x");
      assertEquals([(await admin.streams.get("parts")).shards, warnings], [4, []]);
      assertThrows(() => own.queue("tasks", { create: { shards: 0 } }), Error, "1 to 1024");
    });

    await test.step("adding a job recreates a deleted queue with its retention", async () => {
      const queue = client.queue("deleted", { create: { retentionMs: 60_000 } });
      await queue.add(1);
      await admin.streams.delete("deleted");
      await poll(async () => !(await client.queues()).some(({ name }) => name === "deleted"));
      await queue.add(2);
      assertEquals(await Array.fromAsync(queue.jobs("waiting"), ({ data }) => data), [2]);
      assertEquals((await queue.settings()).retentionMs, 60_000);
    });

    await test.step("a stream or cache that is created again has another log id", async () => {
      const logIds = async () => {
        await admin.streams.create({ name: "again", durable: true });
        await admin.caches.create({ name: "again" });
        await client.cache("again").put("k", "v");
        return [await client.stream("again").read(), (await client.cache("again").entry("k"))!]
          .map(({ logId }) => logId);
      };
      const before = await logIds();
      await Promise.all([admin.streams.delete("again"), admin.caches.delete("again")]);
      assertEquals(new Set(await logIds()).intersection(new Set(before)), new Set());
    });

    await test.step("starting a worker is enough to create its queue", async () => {
      const worker = client.queue<number, number>("mail", create).work(({ data }) => data + 1);
      assertEquals((await poll(() => admin.streams.get("mail"))).durable, true);
      const widen = (): Promise<unknown> => admin.streams.update("mail", { shards: 9 } as object);
      await assertRejects(widen, Error, "shards is fixed at creation");
      assertEquals(await (await client.queue("mail").add(1)).result(), 2);
      await worker.stop();
    });

    await test.step("without a control plane, `create` needs an existing stream", async () => {
      const { controlPlane: _, ...options } = felix.options;
      await using plain = await connect(options);
      await plain.stream("wide", create).publish("exists");
      await assertRejects(() => plain.stream("new", create).publish("x"), Error, "credentials");
      assertThrows(() => plain.stream("new", { create: {} as never }), Error, "true or false");
    });

    await test.step("the admin API updates and deletes streams and caches", async () => {
      const { retention } = await admin.streams.update("mail", {
        retention: { maxAgeSeconds: 60 },
      });
      assertEquals(retention, { maxAgeSeconds: 60, maxSizeBytes: null });
      await admin.streams.delete("orders");
      await admin.caches.delete("users");
      await admin.streams.create({ name: "orders" });
      await admin.caches.create({ name: "users" });
      assertEquals((await client.stream("orders").publish("again")).offset, 0n);
      assertEquals(await client.cache("users").get("ada"), null);
      assertEquals(await codeOf(admin.streams.create({ name: "orders", shards: 2 })), "conflict");
      assertEquals(await codeOf(admin.streams.delete("events")), "conflict");
      assertEquals(await codeOf(admin.caches.get("none")), "not_found");
      assertEquals(await codeOf(client.stream("a b", create).publish("x")), "validation_error");
      assertEquals(await codeOf(Array.fromAsync(admin.nodes.list())), "unsupported");
      const { controlPlane, token } = felix.options;
      const wrong = new AdminClient({ url: controlPlane!.url, token: token as never });
      assertEquals(await codeOf(wrong.streams.get("events")), "unauthorized");
    });

    await felix.stop();
    await assertRejects(() => Deno.stat(`${felix.env.FELIX_DEV_FILE}/..`), Deno.errors.NotFound);
    await assertRejects(() => startFelix({ catalog: "none.yml" }), TestBrokerError, "none.yml");
    const settings = { FELIX_MAX_FRAME_BYTES: "many" };
    await assertRejects(() => startFelix({ settings }), TestBrokerError, "it exited with code");
  },
);

const PROGRAM = `
import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
await using client = await connect();
console.log((await client.stream("orders").read()).records[0].text());
await using quiet = await connect({ tracing: false, tls: { offerAlpn: false }, namespace: "shop" });
if (quiet.stream("orders").namespace !== "shop") throw new Error("an option was ignored");
if (Deno.args.length === 0) console.log((await new AdminClient().caches.get("users")).shards);
`;

testWithPermissions("what the command line creates in dev survives a restart", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  await installFelix(path);
  await Deno.writeTextFile(`${path}/program.ts`, PROGRAM);
  const shell = new Shell(path, path, {});
  const deno = `${Deno.execPath()} run -A --quiet --config ${REPOSITORY_ROOT.pathname}deno.json`;
  const FELIX_DEV_FILE = `${path}/.felix/dev.json`;
  const whileServing = async (flags: string, use: () => Promise<void>) => {
    const command = `exec ${deno} ${REPOSITORY_ROOT.pathname}broker/dev/dev.ts ${flags}`;
    const dev = shell.leave(`${command} --port 0 --metrics-port 0`, `${path}/log`);
    try {
      await poll(() => Deno.stat(FELIX_DEV_FILE), { deadlineMs: 60_000 });
      await use();
    } finally {
      dev.kill("SIGTERM");
      await dev.status;
    }
  };
  await assertRejects(() => shell.type(`${deno} program.ts`), Error, "run `felix dev`");
  await whileServing("", async () => {
    await shell.type("felix stream create orders; felix cache create users --shards 2");
    assertEquals(await shell.type("felix pub orders kept"), "0\n");
    assertMatch(await shell.type("felix cluster status"), /^A single development broker/);
    await shell.type("felix queue create sms --shards 2; felix job create sms 1");
    assertMatch(await shell.type("felix queue show sms"), /^waiting +1$[^]*^group +workers$/m);
    await shell.type("felix queue delete sms --yes; felix queue create later");
  });
  await whileServing("--memory", async () => {
    assertMatch(await shell.type("felix stream create brief 2>&1"), /--memory[^]*durable +no/);
  });
  await whileServing("", async () => {
    assertEquals(await shell.type(`NO_COLOR=1 ${deno} program.ts`), "kept\n2\n");
    assertMatch(await shell.type("felix queue show later"), /^retention_ms +604800000$/m);
    await shell.type("felix queue delete later --yes");
    assertEquals(await shell.type(`${deno} --deny-env program.ts client`), "kept\n");
    const admin = new AdminClient(
      (configFromEnv({ FELIX_DEV_FILE }) as ConnectOptions).controlPlane,
    );
    const streams = await Array.fromAsync(admin.streams.list());
    assertEquals(streams.map(({ name }) => name), ["events", "orders", "wide"]);
  });
});
