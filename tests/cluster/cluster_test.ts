// Brokers under a control plane: shards are spread and found, and traffic continues while control
// planes are killed, all down, and restarted.

import { assert, assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { CONTROL_GROUP, ReplicatedCluster } from "./replication/replicated_cluster.ts";
import { poll, sleep } from "../support/poll.ts";

/** Pause between publishes: short enough to hit every phase of a fault, yet a light load. */
const EVERY_MS = 10;

/** Publishes keyed records sequentially until stopped; none may fail. */
class Traffic {
  isOver = false;
  readonly acknowledged: string[] = [];
  readonly #done: Promise<void>;

  constructor(readonly client: FelixClient, readonly stream: string) {
    this.#done = this.#run();
  }

  /** Waits until `more` further records are acknowledged. */
  async flows(more = 20): Promise<void> {
    const wanted = this.acknowledged.length + more;
    await poll(() => this.acknowledged.length >= wanted, { what: `${more} more records` });
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await this.#done;
  }

  async #run(): Promise<void> {
    const stream = this.client.stream(this.stream);
    for (let at = 0; !this.isOver; at++) {
      const text = `record ${at}`;
      await stream.publish(text, { key: text });
      this.acknowledged.push(text);
      await sleep(EVERY_MS);
    }
  }
}

/** Returns the records of all shards of a stream, sorted. */
async function readAll(client: FelixClient, stream: string, count: number): Promise<string[]> {
  const texts: string[] = [];
  await using subscription = await client.stream(stream).subscribe({ start: "earliest" });
  for await (const event of subscription) {
    if (texts.push(event.text()) === count) break;
  }
  return texts.sort();
}

/** Creates a stream of one replica, and waits until both brokers know its leaders. */
async function createStream(cluster: ReplicatedCluster, name: string, shards: number) {
  await cluster.requestStream(name, shards, 1);
  await cluster.knownEverywhere("stream", name, shards);
}

function memberOf({ controlPlane }: ReplicatedCluster, wanted: number) {
  return controlPlane.members.find(({ id }) => id === wanted)!;
}

/** The streams that each control plane knows, sorted. */
async function streamsOfEach({ controlPlane }: ReplicatedCluster): Promise<string[][]> {
  const init = { headers: { authorization: `Bearer ${await controlPlane.token()}` } };
  return await Promise.all(controlPlane.apis.map(async (api) => {
    const { items } = await (await fetch(`${api}/v1/streams/snapshot`, init)).json();
    return items.map(({ stream }: { readonly stream: string }) => stream).sort();
  }));
}

/** Checks that the brokers exchange certificates and advertise their addresses. */
async function brokersListenToEachOther(cluster: ReplicatedCluster): Promise<void> {
  const { items } = await cluster.ask("GET", "/v1/nodes");
  const addresses = items.map((
    { node }: { readonly node: { readonly spec: { advertise_addr: string } } },
  ) => node.spec.advertise_addr);
  assertEquals(
    new Set([...addresses, ...cluster.access.addresses]).size,
    4,
    "clients are not served there",
  );
  assertEquals(await cluster.brokers[0]!.metric("felix_broker_replication_halted"), 0);
}

async function shardsAreSpread(cluster: ReplicatedCluster): Promise<void> {
  await createStream(cluster, "spread", 8);
  const leaders = (await cluster.assignments("spread")).map(({ leader }) => leader);
  assertEquals(leaders.toSorted(), ["b0", "b0", "b0", "b0", "b1", "b1", "b1", "b1"]);
  for (const entry of [0, 1]) {
    await using client = await cluster.connect({ addresses: cluster.brokers[entry]!.address });
    const texts = Array.from({ length: 32 }, (_, at) => `${entry} ${at}`);
    for (const text of texts) await client.stream("spread").publish(text, { key: text });
    const all = await readAll(client, "spread", 32 * (entry + 1));
    assert(texts.every((text) => all.includes(text)));
    const polled = await Promise.all(leaders.map((_, shard) => {
      return client.group("spread", `g${entry}`, { shards: shard }).poll({ maxRecords: 100 });
    }));
    assertEquals(polled.flat().length, all.length);
    const listed = await client.stream("spread").groups();
    const own = listed.filter(({ group }) => group === `g${entry}`);
    assertEquals(own.map(({ shard }) => shard), leaders.map((_, shard) => shard));
    // The broker recognizes every permission that the control plane grants to clients.
    assertEquals(await cluster.brokers[entry]!.metric("felix_broker_unknown_permissions_total"), 0);
  }
}

/**
 * Faults to inject into one control plane member, by name. When a fault's promise resolves, the
 * member is up or restarting.
 */
const STRIKES: Readonly<Record<string, (cluster: ReplicatedCluster, id: number) => Promise<void>>> =
  {
    killed: (cluster, id) => Promise.resolve(Deno.kill(memberOf(cluster, id).pid, "SIGKILL")),
    "restarted gracefully": (cluster, id) =>
      Promise.resolve(Deno.kill(memberOf(cluster, id).pid, "SIGTERM")),
    "frozen over several elections": async (cluster, id) => {
      const { pid } = memberOf(cluster, id);
      Deno.kill(pid, "SIGSTOP");
      await sleep(4000);
      Deno.kill(pid, "SIGCONT");
    },
    "without its volume": async (cluster, id) => {
      Deno.kill(memberOf(cluster, id).pid, "SIGKILL");
      await Deno.remove(`${cluster.controlPlane.state}/member-${id}`, { recursive: true });
    },
  };

Deno.test("shards and traffic survive control plane leader faults [QU51]", async (context) => {
  await using cluster = await ReplicatedCluster.start(CONTROL_GROUP);
  await brokersListenToEachOther(cluster);
  await context.step({
    name: "shards are spread over the brokers, and found from either of them",
    // Disable the leak checks, because reads of the processes' output stay pending throughout.
    sanitizeOps: false,
    sanitizeResources: false,
    fn: () => shardsAreSpread(cluster),
  });
  await createStream(cluster, "wide", 4);
  await using client = await cluster.connect();
  const traffic = new Traffic(client, "wide");
  const made = ["spread", "wide"];
  for (const [how, strike] of Object.entries(STRIKES)) {
    await context.step({
      name: how,
      // Disable the leak checks, because output reads and background traffic stay pending across
      // steps.
      sanitizeOps: false,
      sanitizeResources: false,
      fn: async () => {
        await traffic.flows();
        const { leader } = await cluster.ask("GET", "/v1/system/raft");
        const struck = strike(cluster, leader);
        for (const when of ["during", "after"]) {
          const name = `${how} ${when}`.replaceAll(" ", "-");
          await createStream(cluster, name, 1);
          made.push(name);
          await traffic.flows();
          await struck;
        }
        const agree = async () => new Set((await streamsOfEach(cluster)).map(String)).size === 1;
        await poll(agree, { deadlineMs: 60_000, what: "control planes that agree" });
      },
    });
  }
  await traffic.stop();
  for (const streams of await streamsOfEach(cluster)) assertEquals(streams, made.toSorted());
  const { acknowledged } = traffic;
  assertEquals(await readAll(client, "wide", acknowledged.length), acknowledged.toSorted());
});

/** Short heartbeat timeouts, so that brokers' leases expire early in the control plane outage. */
const HASTY = { FELIX_NODE_HEARTBEAT_INTERVAL_MS: "300", FELIX_NODE_EXPIRY_TIMEOUT_MS: "1500" };
/** Extra outage time in milliseconds, to test a long outage. */
const OUTAGE_MS = Number(Deno.env.get("FELIX_TEST_OUTAGE_MS") ?? 0);

Deno.test("traffic continues and brokers start without a control plane", async () => {
  await using cluster = await ReplicatedCluster.start({
    ...CONTROL_GROUP,
    settings: { controlPlane: HASTY },
  });
  await createStream(cluster, "wide", 4);
  await using client = await cluster.connect();
  const traffic = new Traffic(client, "wide");
  await traffic.flows();
  await cluster.controlPlane.stop();
  for (const at of [0, 1]) {
    const isOver = async () =>
      await cluster.brokers[at]!.metric("felix_broker_membership_live") === 0;
    await poll(isOver, { what: `the end of broker ${at}'s lease` });
  }
  await sleep(OUTAGE_MS);
  await traffic.flows();
  await traffic.stop();
  await cluster.brokers[0]!.restart();
  await using later = await cluster.connect();
  const { acknowledged } = traffic;
  assertEquals(await readAll(later, "wide", acknowledged.length), acknowledged.toSorted());
  const offline = new Traffic(later, "wide");
  await offline.flows();
  await cluster.controlPlane.restart();
  await createStream(cluster, "made-later", 2);
  await offline.flows();
  await offline.stop();
  const published = () => later.stream("made-later").publish("x").then(() => true);
  await poll(published, { what: "a stream that was made after the outage" });
});
