// The recipes of the guides of the first release. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.
// deno-lint-ignore-file no-unused-vars -- a recipe shows a result by naming it

import { AdminClient } from "@felix/client/admin";
import { KeyValueMachine, RaftMember, readMemberSettings } from "@felix/raft";
import { LogStore, RealDisk } from "@felix/storage";
import { nativeTransport } from "@felix/transport";
import { type Given, handle, tenant } from "./given.ts";

/** README.md */
export async function tour({ connect, devFile, print }: Given) {
  const dev = JSON.parse(await Deno.readTextFile(devFile));
  await using client = await connect({
    addresses: dev.broker,
    tenant: dev.tenant,
    namespace: dev.namespace,
    token: (await Deno.readTextFile(dev.tokenFile)).trim(),
    tls: { caFile: dev.caFile },
  });

  const orders = client.stream("events");
  await using events = await orders.subscribe();
  await orders.publish("hello");
  print((await events.next())?.text());

  const workers = orders.group("workers");
  const [job] = await workers.poll();
  print("job:", job?.text());
  await job?.ack();

  const sessions = client.cache("sessions");
  await sessions.put("alice", "online", { ttlMs: 60_000 });
  print(await sessions.getText("alice"));
}

/** client/README.md */
export async function clientTour({ connect, print }: Given) {
  await using client = await connect({
    addresses: "localhost:5000",
    tenant: "t1",
    token: "…",
    tls: { caFile: "ca.pem" },
  });

  const orders = client.stream("orders");
  await using subscription = await orders.subscribe({ start: "earliest" });
  const { offset } = await orders.publish("hello", { key: "customer-7" });
  for await (const event of subscription) {
    print(event.offset, event.text());
    if (event.offset === offset) break;
  }

  const jobs = orders.group("billing");
  const worker = jobs.consume(async (claim) => {
    await handle(claim.text());
  }, { concurrency: 4 });
  await worker.stop();

  print(await orders.groups());

  const sessions = client.cache("sessions");
  await sessions.put("user-7", "active", { ttlMs: 60_000 });
  print(await sessions.getText("user-7"));

  const logins = await client.counters("sessions").add("logins", 1);
  print(logins);

  await using watch = await sessions.watch({ prefix: "user-", retained: true });
  for await (const item of watch) {
    if (item.type === "change") print(item.key, item.value ?? "removed");
    if (item.type === "stateComplete") break;
  }

  await using mirror = await sessions.mirror({ prefix: "user-" });
  await mirror.ready;
  print(mirror.size, mirror.has("user-7"));
}

/** client/README.md */
export async function admin({ print }: Given) {
  const admin = new AdminClient({ url: "https://10.0.0.4:8443", token: "…" });
  await admin.streams.ensure({ name: "orders", shards: 4, replicationFactor: 3 });
  for await (const { node, placement } of admin.nodes.list()) {
    print(node.nodeId, placement.eligible);
  }
}

/** raft/README.md */
export async function raftMember({ print }: Given) {
  const command = new Uint8Array();
  const member = await RaftMember.start({
    settings: readMemberSettings((name) => Deno.env.get(name), Deno.readTextFileSync),
    machine: new KeyValueMachine(),
    disk: new RealDisk(),
    tell: (event, details) => print(event, details),
    failed: () => Deno.exit(1),
  });
  await member.write(command);
  await member.barrier();
}

/** storage/README.md */
export async function logStore() {
  const [namespace, name, owner, payload] = ["default", "orders", "me", new Uint8Array()];
  const nowMicros = () => 1000 * Date.now();
  const store = await LogStore.open({
    disk: new RealDisk(),
    root: "/var/lib/felix",
    nowMicros,
    owner,
  });
  const log = await store.openLog("streams", { tenant, namespace, name, shard: 0 });
  const { first } = await log.append([{ payload }]);
  const { records, next } = await log.read(first, { maxBytes: 1 << 20 });
  await store.close();
}

/** transport/README.md */
export async function transport() {
  const [ca, request] = ["", new Uint8Array()];
  const connection = await nativeTransport.connect({
    hostname: "localhost",
    port: 5000,
    caCerts: [ca],
  });
  const stream = await connection.openBidirectional();
  await stream.write(request);
  let memory = new Uint8Array(4096);
  for (;;) {
    const view = await stream.read(memory);
    if (view === null) break;
    handle(view);
    memory = new Uint8Array(view.buffer);
  }
}
