// Types the commands of docs/mirrors.md, and the move of docs/widening.md that keeps a stream's
// history, between two clusters of `felix cluster init`. The last step loses the whole source.

import { assert, assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { AuthError, connect, type FelixClient } from "@felix/client";
import { Machines } from "../support/clusters/machines.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { launchWithStandby, mirrorBlock, PROD, Relay, WAIT } from "./standby.ts";

interface Clusters {
  readonly machines: Machines;
  readonly prod: FelixClient;
  readonly standby: FelixClient;
}

const SUBJECTS = ["eu.1", "eu.2", "eu.7", "us.3", "us.4", "us.5"];

function credentialsIn({ folder }: Machines, directory: string) {
  return JSON.parse(Deno.readTextFileSync(`${folder}/${directory}/credentials.json`));
}

/** Publishes a record for each subject; resolves to their texts, sorted. */
async function publish(client: FelixClient, stream: string, label: string): Promise<string[]> {
  for (const subject of SUBJECTS) {
    await client.stream(stream).publish(`${label} ${subject}`, { subject: `orders.${subject}` });
  }
  return SUBJECTS.map((subject) => `${label} ${subject}`);
}

/** The texts of each shard, in order. */
async function shardsOf(client: FelixClient, name: string): Promise<string[][]> {
  const stream = client.stream(name);
  const shards: string[][] = [];
  for (let shard = 0; shard < (await stream.routing()).shards; shard++) {
    const { records } = await stream.read({ shard });
    shards.push(records.map((record) => record.text()));
  }
  return shards;
}

/** Lets the ordered group `billing` finish every record; resolves to their texts, sorted. */
async function finish(client: FelixClient, stream: string): Promise<string[]> {
  const group = client.stream(stream).group("billing", { ordered: true });
  const texts: string[] = [];
  const member = group.consume((event) => {
    texts.push(event.text());
  });
  try {
    await poll(async () => {
      const { shards } = await group.describe();
      return texts.length > 0 && shards.every(({ lag }) => lag === 0n);
    }, WAIT);
  } finally {
    await member.stop();
  }
  return texts.sort();
}

/** Creates a stream whose group has finished some records; resolves to the unfinished ones. */
async function halfFinished({ machines, prod }: Clusters, stream: string): Promise<string[]> {
  await machines.felix(`stream create ${stream} --shards 2`);
  await publish(prod, stream, "finished");
  await finish(prod, stream);
  return await publish(prod, stream, "open");
}

async function cutOver(clusters: Clusters): Promise<void> {
  const { machines, prod, standby } = clusters;
  const open = await halfFinished(clusters, "payments");
  const first = await mirrorBlock("mirror run orders");
  await using relay = new Relay(machines, "", first.replace("orders", "payments"));
  await poll(async () => (await shardsOf(standby, "payments")).flat().length === 12, WAIT);
  const rest = await publish(prod, "payments", "rest");
  await machines.shell.type(await mirrorBlock("mirror promote payments"));
  assertEquals(await shardsOf(standby, "payments"), await shardsOf(prod, "payments"));
  assertEquals(await finish(standby, "payments"), [...open, ...rest]);
  assertEquals(await relay.ended(), 0, relay.log);
}

async function widen(clusters: Clusters): Promise<void> {
  const { machines, prod } = clusters;
  const open = await halfFinished(clusters, "accounts");
  const context = "FELIX_CONTEXT=prod/admin; export FELIX_CONTEXT";
  const block = (text: string) => mirrorBlock(text, "docs/widening.md");
  const [create = "", run = ""] = (await block("stream create")).split("\n");
  await machines.shell.type(`${context}\n${create}`);
  await using relay = new Relay(machines, context, run);
  assertMatch(await poll(() => machines.felix("mirror show accounts-2"), WAIT), /: current\n/);
  await machines.shell.type(`${context}\n${await block("mirror promote")}`);
  assertEquals(await relay.ended(), 0, relay.log);
  const wider = await publish(prod, "accounts-2", "wider");
  assertEquals(await finish(prod, "accounts-2"), [...open, ...wider]);
  // A subject's history is in the shard that gets its new records.
  const shards = await shardsOf(prod, "accounts-2");
  for (const subject of SUBJECTS) {
    const own = shards.map((texts) => texts.filter((text) => text.endsWith(subject)));
    const history = ["finished", "open", "wider"].map((label) => `${label} ${subject}`);
    assertEquals(own.filter((texts) => texts.length > 0), [history]);
  }
}

async function skipTheSetup({ machines }: Clusters): Promise<void> {
  const allow =
    "--allow stream.read,stream.append:early --allow cache.read,cache.write:felix-mirrors";
  const command = "felix mirror run orders --as early --source prod/admin --context standby/admin";
  const run = await asRole(machines, "early", allow, `${command} 2>&1 || echo "exit $?"`);
  assertMatch(await machines.shell.type(run), /has no stream early; create it .*\nexit 4\n$/);
  await machines.shell.type("felix --context standby/admin stream create early --shards 2");
  assertMatch(await machines.shell.type(run), /has no cache felix-mirrors; .*\nexit 4\n$/);
}

async function copyToStaging({ machines, prod, standby }: Clusters): Promise<void> {
  const creates = "--allow stream.read,stream.append,stream.manage:orders-eu " +
    "--allow cache.read,cache.write,cache.manage:felix-mirrors";
  const block = (await mirrorBlock("staging/admin")).replace("staging/", "standby/");
  const copy = await asRole(machines, "staging", creates, block);
  const copied = async () => (await shardsOf(standby, "orders-eu")).flat().sort();
  await machines.shell.type(copy);
  assertEquals(await copied(), ["finished eu.1", "finished eu.2", "open eu.1", "open eu.2"]);
  await prod.stream("orders").publish("newer", { subject: "orders.eu.1" });
  await machines.shell.type(copy);
  assertEquals((await copied()).length, 5);
  // The guide's way to start again after a test has published to the copy.
  await standby.stream("orders-eu").publish("test");
  assertMatch(await machines.shell.type(`exec 2>&1\n${copy.trim()} || true`), /target_written/);
  const remove = "felix --context standby/admin stream delete orders-eu --yes";
  await machines.shell.type(`${remove}\n${copy}`);
  assertEquals((await copied()).length, 5);
}

/** Rotates both credentials of the relay, and waits until the old secrets are refused. */
async function rotate(machines: Machines): Promise<void> {
  await using source = await connect({ credentials: credentialsIn(machines, "relay/source") });
  await using target = await connect({ credentials: credentialsIn(machines, "relay/target") });
  await machines.shell.type((await mirrorBlock("credential rotate")).replaceAll("3600", "5"));
  for (const old of [source, target]) {
    const isRefused = () =>
      shardsOf(old, "orders").then(() => false, (error) => error instanceof AuthError);
    await poll(isRefused, { ...WAIT, what: "a refusal of the old secret" });
  }
}

/** Creates a credential of the standby, and returns `code` with it instead of the administrator. */
async function asRole({ shell }: Machines, role: string, allow: string, code: string) {
  await shell.type(
    `mkdir ${role}; felix --context standby/admin credential create ${role} ` +
      `--out ${role}/credentials.json ${allow}`,
  );
  return code.replaceAll("standby/admin", role);
}

async function loseTheSource(clusters: Clusters): Promise<void> {
  const { machines, prod, standby } = clusters;
  const { shell } = machines;
  await shell.type(await mirrorBlock("credential create relay"));
  const [port] = await freePorts(1);
  const command = (await mirrorBlock("--metrics-bind")).replace("9470", `${port}`);
  await using relay = new Relay(machines, "", command);
  const copied = (count: number) =>
    relay.untilMetric(port, `felix_mirror_copied_records_total{stream="orders"} ${count}`);
  await copied(13);
  assert(!/warning|waiting|cannot/.test(relay.log), relay.log);

  await rotate(machines);
  await finish(prod, "orders");
  const open = await publish(prod, "orders", "rotated");
  await copied(19);
  const original = await shardsOf(prod, "orders");
  const { shards } = await prod.stream("orders").group("billing").describe();
  const next = shards.map(({ shard, committed }) => `${shard}:${committed}`).join(" ");
  const reads = "--allow stream.read:orders --allow cache.read:felix-mirrors";
  const show = await asRole(machines, "viewer", reads, await mirrorBlock("mirror show"));
  const saved = new RegExp(`orders +orders +current[^]*billing +felix .* ${next}\n`);
  await poll(async () => saved.test(await shell.type(show)), WAIT);

  await prod.close();
  await machines.kill(PROD);
  const behind = "felix mirror show orders --context viewer --max-lag-ms 1 || echo failed";
  assertMatch(await shell.type(behind), /: behind\n[^]*failed\n$/);
  const promote = await mirrorBlock("mirror promote orders");
  const saves = "--allow cache.read,cache.write:felix-mirrors --allow stream.read:orders";
  const refused = await asRole(machines, "novice", saves, promote.trim());
  assertMatch(
    await shell.type(`${refused} 2>&1 || echo "exit $?"`),
    /orders is promoted, but .* promote it again.*\n.*forbidden.*\nexit 4\n$/,
  );
  const promotes = `${saves} --allow group.consume,group.manage:orders`;
  const promoted = await shell.type(await asRole(machines, "operator", promotes, promote));
  assertMatch(promoted, /billing +0 +\d+ +started\nbilling +1 +\d+ +started\n/);
  assertEquals(await relay.ended(), 0, relay.log);
  assertEquals(await shardsOf(standby, "orders"), original);

  const offset = (await mirrorBlock("mirror offset")).replace("0:1700 1:93", next);
  const starts = [...promoted.matchAll(/billing +(\d) +(\d+)/g)].map(([, a, b]) => `${a}:${b}\n`);
  assertEquals(await shell.type(offset.replace("standby/admin", "viewer")), starts.join(""));
  const written = await publish(standby, "orders", "written");
  assertEquals(await finish(standby, "orders"), [...open, ...written]);
}

Deno.test("streams are mirrored by following docs/mirrors.md", async (test) => {
  await using machines = await Machines.create();
  await launchWithStandby(machines);
  const [own, other] = ["prod/admin", "standby/admin"].map((each) => credentialsIn(machines, each));
  assertNotEquals(own.ca, other.ca);
  await using prod = await connect({ credentials: own });
  await using standby = await connect({ credentials: other });
  const clusters = { machines, prod, standby };
  await halfFinished(clusters, "orders");
  await test.step("a relay names what it may not create", () => skipTheSetup(clusters));
  await test.step("selected subjects are copied to staging", () => copyToStaging(clusters));
  await test.step("a cut-over loses and repeats nothing", () => cutOver(clusters));
  await test.step("a stream is widened with its history", () => widen(clusters));
  await test.step("a standby survives rotations and its source", () => loseTheSource(clusters));
});
