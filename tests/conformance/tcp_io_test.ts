// The broker's TCP listener (spec/wire.md §1.10), with one pass through each kind of traffic.
// `TEST_TRANSPORT=tcp` runs the rest of this suite over TCP too.

import { configFromEnv, type ConnectOptions, type FelixClient } from "@felix/client";
import { ConnectionError, InvalidArgumentError } from "@felix/client/errors";
import { tcpTransport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

async function tour(client: FelixClient): Promise<void> {
  const events = client.stream("events");
  await using subscription = await events.subscribe();
  await events.publish("hello");
  assertEquals((await subscription.next())?.text(), "hello");
  const large = new Uint8Array(3_000_000);
  await client.cache("sessions").put("large", large);
  assertEquals((await client.cache("sessions").get("large"))?.length, large.length);
}

Deno.test("every worker serves streams, caches and queues over TCP", async () => {
  const env = { FELIX_BROKER_WORKERS: "2" };
  await using broker = await DevBroker.start({ durable: true, env });
  const windows = { streamBytes: 65_536, connectionBytes: 1_000_000, sendBytes: 4096 };
  await using client = await connectTo(broker, { transport: "tcp", windows });
  await tour(client);
  const handled: string[] = [];
  const group = client.stream("events").group("workers");
  await group.seek(0n);
  const worker = group.consume((claim) => void handled.push(claim.text()));
  await poll(() => handled.includes("hello"), { what: "a job" });
  await worker.stop();
  const started = () => (broker.stdout + broker.stderr).match(/tcp listener started/g)?.length;
  await poll(() => started() === 2, { what: "two TCP listeners" });
  const misspelt = { transport: "udp" as "tcp" };
  await assertRejects(
    () => connectTo(broker, misspelt),
    InvalidArgumentError,
    "auto, quic, tcp or websocket",
  );
});

Deno.test("a blocked event loop does not drop TCP connections", async () => {
  const env = { FELIX_MAX_IDLE_TIMEOUT_MS: "500", FELIX_KEEPALIVE_MS: "100" };
  await using broker = await DevBroker.start({ env });
  let disconnects = 0;
  const hooks = { onDisconnect: () => void disconnects++ };
  // These settings make the client notice any stall over 1 s (idle timeout minus keep-alive
  // interval).
  const times = { idleTimeoutMs: 20_000, keepAliveMs: 19_000 };
  await using client = await connectTo(broker, { transport: "tcp", hooks, ...times });
  await tour(client);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1200);
  await tour(client);
  assertEquals(disconnects, 0);
});

Deno.test("connect waits for a starting broker, and names the cause on a timeout", async () => {
  await using broker = await DevBroker.start({ port: await freeUdpPort() });
  await broker.stop();
  const dial = (dialTimeoutMs: number) =>
    connectTo(broker, { transport: "tcp", reconnect: { attempts: 1 }, dialTimeoutMs });
  await poll(async () => {
    const { message } = await assertRejects(() => dial(200), ConnectionError);
    return message.includes("ECONNREFUSED");
  }, { what: "the reason" });
  const [client] = await Promise.all([dial(60_000), broker.restart()]);
  await client.close();
});

Deno.test("a TCP port in use fails the start only if the TCP listener is required", async () => {
  const port = await freeUdpPort();
  using _taken = Deno.listen({ hostname: "127.0.0.1", port });
  const start = (mode: string) => DevBroker.start({ port, env: { FELIX_TCP_LISTENER: mode } });
  await assertRejects(() => start("on"), Error, "bind_failed");
  for (const mode of ["auto", "off"]) {
    await using broker = await start(mode);
    await using _client = await connectTo(broker, { transport: "auto" });
    const log = () => broker.stdout + broker.stderr;
    await poll(() => log().includes("quic listener started"), { what: "the log" });
    assertEquals(log().includes("tcp listener cannot be started"), mode === "auto");
  }
});

Deno.test("a UDP port in use fails the start only if the QUIC listener is required", async () => {
  const port = await freeUdpPort();
  const taken = Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port });
  using _taken = { [Symbol.dispose]: () => taken.close() };
  const start = (mode: string) => DevBroker.start({ port, env: { FELIX_QUIC_LISTENER: mode } });
  await assertRejects(() => start("on"), Error, "bind_failed");
  for (const mode of ["", "off"]) {
    await using broker = await start(mode);
    await using client = await connectTo(broker, { transport: "auto" });
    await client.stream("events").publish("hello");
    const log = () => broker.stdout + broker.stderr;
    await poll(() => log().includes("tcp listener started"), { what: "the log" });
    assertEquals(log().includes("quic listener cannot be started"), mode === "");
    assert(!(await Deno.readTextFile(`${broker.state}/dev.json`)).includes("alpnBroker"));
  }
});

Deno.test("with FELIX_TLS_CLIENT_CA every listener requires a client certificate", async () => {
  const authority = await createCertificateAuthority("Clients");
  const env = { FELIX_TLS_CLIENT_CA: "" };
  await using broker = await DevBroker.start({
    env,
    port: await freeUdpPort(),
    prepare: (state) =>
      Deno.writeTextFile(env.FELIX_TLS_CLIENT_CA = `${state}/clients.pem`, authority.cert),
  });
  // Binding the broker's UDP port succeeds, which shows that it has no QUIC listener.
  Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port: broker.port }).close();
  assert(!(await Deno.readTextFile(`${broker.state}/dev.json`)).includes("alpnBroker"));
  const ways = [
    { transport: "tcp" },
    { transport: "websocket" },
    { transport: "websocket", addresses: `ws://${broker.broker}` },
  ] as const;
  for (const way of ways) {
    const anonymous = { ...way, reconnect: { attempts: 1 } };
    await assertRejects(() => connectTo(broker, anonymous), ConnectionError);
  }
  const clientCert = await issueCertificate(authority, { names: ["client"] });
  const tls = { caFile: broker.caFile, clientCert };
  await using client = await connectTo(broker, { transport: "auto", tls });
  await tour(client);
  await using overWebSocket = await connectTo(broker, { transport: "websocket", tls });
  await tour(overWebSocket);
});

Deno.test("shards that wait for their turn in a history do not hold the window", async () => {
  const streams = [{ name: "many", shards: 12, durable: true }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  const windows = { connectionBytes: 256 * 1024 };
  await using client = await connectTo(broker, { transport: "tcp", windows });
  const stream = client.stream("many");
  const shards = Array.from({ length: 48 }, (_, at) => Math.floor(at / 4));
  for (const shard of shards) await stream.publish(new Uint8Array(100_000), { shard });
  await using reader = await stream.subscribe({ last: shards.length, buffer: { maxEvents: 1 } });
  for (const shard of shards) {
    assertEquals((await reader.next({ timeoutMs: 30_000 }))?.shard, shard);
  }
});

Deno.test("a client warns once if its transport ignores the windows that it has set", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_QUIC_CONGESTION_CONTROL: "bbr" } });
  const set = { streamBytes: 1_000_000 };
  for (
    const [transport, windows, count] of [["quic", set, 1], ["quic", {}, 0], [
      "tcp",
      set,
      0,
    ]] as const
  ) {
    const warnings: string[] = [];
    const logger = {
      debug() {},
      info() {},
      warn: (text: string) => warnings.push(text),
      error() {},
    };
    await using client = await connectTo(broker, { transport, windows, logger });
    await tour(client);
    assertEquals(warnings.filter((text) => text.includes("windows")).length, count);
  }
});

Deno.test("a client passes its congestion control and windows to the transport", async () => {
  await using broker = await DevBroker.start();
  const dialled = async (options: Partial<ConnectOptions>) => {
    let seen: unknown;
    const connect: typeof tcpTransport.connect = (dial) => {
      seen = [dial.congestionControl, dial.maxStreamWindowBytes];
      return tcpTransport.connect(dial);
    };
    await (await connectTo(broker, { ...options, transport: { ...tcpTransport, connect } }))
      .close();
    return seen;
  };
  assertEquals(await dialled({}), ["cubic", 64 * 1024 * 1024]);
  const env = { FELIX_QUIC_CONGESTION_CONTROL: "bbr", FELIX_EVENT_STREAM_RECV_WINDOW: "65536" };
  assertEquals(await dialled(configFromEnv(env)), ["bbr", undefined]);
  await assertRejects(() => dialled({ congestionControl: "reno" as never }), InvalidArgumentError);
});
