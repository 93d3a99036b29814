// Authentication, permissions, limits and quotas of the Kafka listener, over TLS.

import type { FelixClient } from "@felix/client";
import { OverloadedError } from "@felix/client/errors";
import { encodeBatch, encodeRequest, ErrorCode } from "@felix/kafka";
import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { batchOf, bytes, KafkaClient, KafkaClosed } from "./client.ts";

function start(env: Record<string, string> = {}): Promise<DevBroker> {
  return DevBroker.start({ durable: true, env: { FELIX_KAFKA_LISTEN: "127.0.0.1:0", ...env } });
}

async function login(broker: DevBroker, token = broker.token, user = "t1"): Promise<KafkaClient> {
  const client = await KafkaClient.connect(broker.kafka, broker.ca);
  assertEquals((await client.login(user, token)).errorCode, 0);
  return client;
}

Deno.test("Kafka clients are authenticated and authorized", async (test) => {
  await using broker = await start({ FELIX_AUTH_TIMEOUT_MS: "3000" });
  const dial = () => KafkaClient.connect(broker.kafka, broker.ca);
  const topicsOf = async (client: KafkaClient) =>
    (await client.ask("Metadata", { topics: null })).topics.map(({ name }) => name);

  await test.step("a client without SASL is refused, and the log says why", async () => {
    await using client = await dial();
    assertEquals((await client.ask("ApiVersions", {})).errorCode, 0);
    await assertRejects(() => client.ask("Metadata", {}), KafkaClosed);
    await poll(() => (broker.stdout + broker.stderr).includes("Metadata before authentication"));
    await using large = await dial();
    await assertRejects(() => large.exchange(Uint8Array.of(0, 64, 0, 0)), KafkaClosed);
    await using silent = await dial();
    await silent.closed;
  });

  await test.step("a wrong password or tenant is refused with a reason", async () => {
    const attempts = [
      ["t1", "secret", "NAME:SECRET"],
      ["t1", `${broker.token.slice(0, -8)}AAAAAAAA`, "not valid"],
      ["t2", broker.token, "not valid"],
      ["a/b/c", broker.token, "TENANT/NAMESPACE"],
      ["t1", `app:felix_${"0".repeat(64)}`, "no control plane"],
    ] as const;
    for (const [user, password, reason] of attempts) {
      await using client = await dial();
      const { errorCode, errorMessage } = await client.login(user, password);
      assertEquals(errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
      assertStringIncludes(errorMessage!, reason);
      await client.closed;
    }
    await using client = await dial();
    const { errorCode } = await client.ask("SaslHandshake", { mechanism: "SCRAM-SHA-256" });
    assertEquals(errorCode, ErrorCode.UNSUPPORTED_SASL_MECHANISM);
  });

  await test.step("after version 0 of the handshake, the SASL message has no header", async () => {
    const bareLogin = async (password: string) => {
      await using client = await dial();
      assertEquals((await client.ask("SaslHandshake", { mechanism: "PLAIN" }, 0)).errorCode, 0);
      assertEquals((await client.exchangeUnframed(bytes(`\0t1\0${password}`))).length, 0);
      return await topicsOf(client);
    };
    assert((await bareLogin(broker.token)).includes("events"));
    await assertRejects(() => bareLogin("wrong"), KafkaClosed);
  });

  await test.step("a Kafka client picks its namespace by user name or SASL extension", async () => {
    await using plain = await login(broker, broker.token, "t1/other");
    assertEquals(await topicsOf(plain), []);
    for (const [extension, seesEvents] of [["", true], ["namespace=other\x01", false]] as const) {
      await using client = await dial();
      await client.ask("SaslHandshake", { mechanism: "OAUTHBEARER" });
      const authBytes = bytes(`n,,\x01auth=Bearer ${broker.token}\x01${extension}\x01`);
      assertEquals((await client.ask("SaslAuthenticate", { authBytes })).errorCode, 0);
      assertEquals((await topicsOf(client)).includes("events"), seesEvents);
    }
  });

  await test.step("a token grants only its permissions, and hides other topics", async () => {
    const permissions = [
      "stream.read:stream:t1/default/events",
      "group.consume:group:t1/default/events/mine",
    ];
    await using client = await login(broker, await broker.mintToken(permissions));
    const denied = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    assertEquals(await topicsOf(client), ["events"]);
    const fetches = await Promise.all(
      ["events", "wide", "absent"].map((name) => client.fetch(name, 0)),
    );
    assertEquals(fetches.map(({ errorCode }) => errorCode), [0, denied, denied]);
    assertEquals((await client.produce("events", batchOf(["a"]))).errorCode, denied);
    assertEquals((await client.offsetAt("wide")).errorCode, denied);
    await using admin = await login(broker, broker.token);
    const known = await admin.ask("Metadata", { topics: [{ name: "events" }, { name: "wide" }] });
    const topics = known.topics.map(({ topicId }) => ({ topicId, partitions: [{ partition: 0 }] }));
    const { responses } = await client.ask("Fetch", { topics });
    const codes = responses.map(({ partitions }) => partitions[0]!.errorCode);
    assertEquals(codes, [0, ErrorCode.UNKNOWN_TOPIC_ID]);
    assertEquals(
      [await client.commit("mine", "events", 1), await client.commit("mine", "wide", 1)],
      [0, denied],
    );
    assertEquals((await client.committed("mine", "wide")).errorCode, denied);
    const notMine = ErrorCode.GROUP_AUTHORIZATION_FAILED;
    assertEquals(await client.commit("theirs", "events", 1), notMine);
    assertEquals((await client.ask("JoinGroup", { groupId: "theirs" })).errorCode, notMine);
    assertEquals(
      (await client.ask("DeleteGroups", { groupsNames: ["mine"] })).results[0]!.errorCode,
      notMine,
    );
    assertEquals(
      (await client.ask("DeleteTopics", { topics: [{ name: "events" }] })).responses[0]!.errorCode,
      denied,
    );
  });

  await test.step("a Kafka connection can renew its token, but not change principal", async () => {
    await using client = await login(broker, await broker.mintToken([], "p:one"));
    const wider = await broker.mintToken(["stream.read:stream:t1/default/events"], "p:one", 100);
    const { sessionLifetimeMs } = await client.login("t1", wider);
    assert(sessionLifetimeMs > 50_000 && sessionLifetimeMs <= 100_000);
    assertEquals(await topicsOf(client), ["events"]);
    assertEquals(
      (await client.login("t1", broker.token)).errorCode,
      ErrorCode.SASL_AUTHENTICATION_FAILED,
    );
  });

  await test.step("CreateTopics is refused if a catalog file defines the streams", async () => {
    await using client = await login(broker);
    const topics = [{ name: "new", numPartitions: 1, replicationFactor: 1 }];
    const [{ errorCode, errorMessage }] = (await client.ask("CreateTopics", { topics })).topics as [
      never,
    ];
    assertEquals(errorCode, ErrorCode.POLICY_VIOLATION);
    assertStringIncludes(errorMessage, "catalog");
  });

  await test.step("a client that reads no responses costs the broker little memory", async () => {
    await using client = await login(broker);
    await client.produce("events", batchOf(Array(100).fill("x".repeat(10_000))));
    const before = await broker.residentBytes();
    const [hostname, port] = broker.kafka.split(":") as [string, string];
    using socket = await Deno.startTls(await Deno.connect({ hostname, port: Number(port) }), {
      hostname,
      caCerts: [broker.ca],
    });
    const reads = Promise.withResolvers<null>();
    let isReading = true;
    await using deaf = new KafkaClient({
      read: async (into) =>
        isReading ? into.subarray(0, await socket.read(into) ?? 0) : await reads.promise,
      write: async (all) => void await socket.write(all),
      close: () => reads.resolve(null),
    });
    await deaf.login("t1", broker.token);
    isReading = false;
    const topics = [{ topic: "events", partitions: [{ partitionMaxBytes: 2 << 20 }] }];
    for (let sent = 0; sent < 2000; sent++) {
      await deaf.send(encodeRequest("Fetch", 12, 1, "", { topics }));
    }
    for (let round = 0; round < 20; round++) {
      assert((await client.fetch("events", 0)).records.length > 0);
    }
    const grownMib = (await broker.residentBytes() - before) / 2 ** 20;
    assert(
      grownMib < 300 && await broker.metric("felix_tenant_delivered_messages_total") < 10_000,
      `${grownMib} MiB`,
    );
  });
});

Deno.test("Kafka clients share the limits and quotas of the broker", async () => {
  await using broker = await start({
    FELIX_MAX_CONNECTIONS_PER_IP: "3",
    FELIX_TENANT_MAX_CONNECTIONS: "2",
    FELIX_TENANT_MAX_GROUPS: "1",
    FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "100",
    FELIX_TENANT_MAX_STORED_BYTES: "1000000",
  });
  await using client = await login(broker);
  await using _second = await login(broker);
  await using third = await KafkaClient.connect(broker.kafka, broker.ca);
  await third.ask("ApiVersions", {});
  await using fourth = await KafkaClient.connect(broker.kafka, broker.ca);
  await assertRejects(() => fourth.ask("ApiVersions", {}), KafkaClosed);
  assertStringIncludes(
    (await third.login("t1", broker.token)).errorMessage!,
    "FELIX_TENANT_MAX_CONNECTIONS",
  );

  assertEquals(await client.commit("one", "events", 0), 0);
  assertEquals(await client.commit("two", "events", 0), ErrorCode.GROUP_MAX_SIZE_REACHED);

  const burst = batchOf(Array(120).fill("x"));
  for (let sent = 0; sent < 3; sent++) {
    assertEquals((await client.produce("events", burst)).errorCode, 0);
  }
  assert(await broker.metric("felix_tenant_publish_throttled_total", "delayed") > 0);

  await client.produce("events", batchOf(["x".repeat(1_000_000)]));
  const { errorCode, errorMessage } = await client.produce("events", batchOf(["x"]));
  assertEquals(errorCode, ErrorCode.POLICY_VIOLATION);
  assertStringIncludes(errorMessage!, "FELIX_TENANT_MAX_STORED_BYTES");
});

Deno.test("a record costs the same quota when it is published, added or produced", async () => {
  const setting = "FELIX_PRINCIPAL_PUBLISH_BYTES_PER_SEC";
  await using broker = await start({ [setting]: "1" });
  const values: string[] = Array(1000).fill("x".repeat(100));
  const records = values.map((each) => (
    { timestampMs: 1, key: bytes("k"), value: bytes(each), headers: [] }
  ));
  const writes: Record<string, (felix: FelixClient, token: string) => Promise<unknown>> = {
    publish: (felix) => felix.stream("events").publishBatch(values, { recordKey: "k" }),
    // As JSON, each value has two quotes.
    add: (felix) =>
      felix.queue("events").addMany(values.map((each) => ({ data: each.slice(2), key: "k" }))),
    async produce(_, token): Promise<void> {
      await using kafka = await login(broker, token);
      assertEquals((await kafka.produce("events", encodeBatch({ records }))).errorCode, 0);
    },
  };
  for (const [name, write] of Object.entries(writes)) {
    const token = await broker.mintFullToken(`user:${name}`);
    await using felix = await connectTo(broker, { token, reconnect: { attempts: 1 } });
    const timed = () => broker.metric("felix_publish_latency_ms_count", "commit");
    const before = await timed();
    await write(felix, token);
    assert(await timed() > before, `${name} is timed`);
    // At one byte a second, the wait in seconds is the charge: 100 bytes and a block of 10, each.
    const next = () => felix.stream("events").publish("x");
    const { retryAfterMs } = await assertRejects(next, OverloadedError, setting);
    assert(Math.abs(retryAfterMs / 1000 - 110_000) < 100, `${name}: ${retryAfterMs}`);
  }
});

for (const limit of ["FELIX_KAFKA_MAX_CONNECTIONS", "FELIX_KAFKA_MAX_CONNECTIONS_PER_IP"]) {
  Deno.test(`${limit} and the Kafka login timeout limit only Kafka clients`, async () => {
    const timeouts = { FELIX_AUTH_TIMEOUT_MS: "0", FELIX_KAFKA_AUTH_TIMEOUT_MS: "2000" };
    await using broker = await start({ [limit]: "1", ...timeouts });
    await using felix = await connectTo(broker);
    await felix.stream("events").publish("before");
    await using first = await login(broker);
    await assertRejects(() => login(broker));
    await poll(() =>
      new RegExp(`too many are open.*${limit}\\b`).test(broker.stdout + broker.stderr)
    );
    await using other = await connectTo(broker);
    await other.stream("events").publish("after");
    first.close();
    await poll(async () => {
      await using silent = await KafkaClient.connect(broker.kafka, broker.ca);
      await silent.ask("ApiVersions", {});
      await silent.closed;
      return true;
    });
    await poll(() => (broker.stdout + broker.stderr).includes("did not authenticate in time"));
  });
}
