// The published client's consumer groups against this broker: every call, returning members, and
// workers that survive a broker kill and restart.

import { assert, assertEquals } from "@std/assert";
import { PublishedClientError, textOf } from "./python_driver.ts";
import { freePorts } from "../support/free_ports.ts";
import { type Step, STREAM, testInWorld, type World } from "./world.ts";

interface Claimed {
  readonly offset: number;
  readonly payload: string;
  readonly attempts: number;
}

/** Calls a group method of the published client; a refusal comes back as its code. */
async function call(
  world: World,
  client: string,
  operation: string,
  more: Readonly<Record<string, unknown>> = {},
): Promise<unknown> {
  const scope = world.scope(STREAM);
  try {
    return await world.python.call(`group_${operation}`, { client, scope, group: "g", ...more });
  } catch (error) {
    if (error instanceof PublishedClientError) return error.felixCode;
    throw error;
  }
}

async function poll(
  world: World,
  client: string,
  more: Readonly<Record<string, unknown>> = {},
): Promise<string> {
  const claimed = await call(world, client, "poll", { wait: 0, ...more }) as Claimed[];
  return claimed.map(({ offset, payload, attempts }) => `${offset}=${textOf(payload)}#${attempts}`)
    .join(" ");
}

async function everyCall(world: World): Promise<void> {
  const client = await world.connectPython();
  for (const text of "abcdef") await world.publish(client, STREAM, text);
  assertEquals(await poll(world, client, { max_records: 3 }), "0=a#1 1=b#1 2=c#1");
  assertEquals(await call(world, client, "ack", { offset: 0 }), null);
  assertEquals(await call(world, client, "nack", { offset: 1 }), null);
  assertEquals(await call(world, client, "nack", { offset: 1 }), "stale_claim");
  assertEquals(await poll(world, client, { max_records: 1 }), "1=b#2");
  for (let attempt = 2; attempt < 5; attempt++) {
    await call(world, client, "nack", { offset: 1 });
    assertEquals(await poll(world, client, { max_records: 1 }), `1=b#${attempt + 1}`);
  }
  await call(world, client, "nack", { offset: 1 });
  assertEquals(await poll(world, client, { max_records: 1 }), "3=d#1", "1 is out of attempts");
  assertEquals(await call(world, client, "dead_letters"), [1]);
  assertEquals(await call(world, client, "redrive", { offset: 1 }), null);
  assertEquals(await poll(world, client, { max_records: 1 }), "1=b#1");
  assertEquals(await call(world, client, "discard", { offset: 1 }), "invalid_request");
  assertEquals(await call(world, client, "ack", { offset: 99 }), "invalid_request");
}

async function membersComeBack(world: World): Promise<void> {
  const first = await world.connectPython();
  const member = { group: "members", consumer: "w", reclaim: true, max_records: 2 };
  assertEquals(await poll(world, first, member), "0=a#1 1=b#1");
  const second = await world.connectPython();
  assertEquals(await poll(world, second, member), "0=a#2 1=b#2");
}

async function waits(world: World): Promise<void> {
  const client = await world.connectPython();
  const group = "waiting";
  assertEquals((await poll(world, client, { group })).length > 0, true);
  const waiting = poll(world, client, { group, wait: 20 });
  await world.publish(client, STREAM, "late");
  assertEquals(await waiting, "6=late#1");
}

async function worksOnAfterAKill(world: World): Promise<void> {
  const client = await world.connectPython();
  const texts = Array.from({ length: 400 }, (_, at) => `job ${at}`);
  for (const text of texts.slice(0, 200)) await world.publish(client, STREAM, text);
  const work = { group: "work", expected: 407, limit: 60 };
  const working = call(world, await world.connectPython(), "work", work);
  await world.broker.kill();
  await world.broker.restart();
  const again = await world.connectPython();
  for (const text of texts.slice(200)) await world.publish(again, STREAM, text);
  const { seen, failures } = await working as { seen: string[]; failures: number };
  const known = new Set(seen);
  assertEquals(texts.filter((text) => !known.has(text)), []);
  assert(failures > 0, "it noticed the kill");
  assertEquals(await poll(world, again, { group: "work" }), "");
}

async function worksOnJobs(world: World): Promise<void> {
  await using ours = await world.connectOurs();
  const client = await world.connectPython();
  const queue = ours.queue("wide", { group: "jobs" });
  const take = (more = {}) => world.python.call("group_poll", { ...jobs, wait: 0, ...more });
  await queue.configure({ keyConcurrency: 1 });
  const [first] = await queue.addMany([1, 2].map((data) => ({ data, key: "k" })));
  await queue.add(3, { key: "k", delayMs: 50 });
  const shard = Number(first!.id.split("@")[0]);
  const jobs = { client, scope: world.scope("wide"), group: "jobs", shard };
  for (const data of ["1", "2", "3"]) {
    const claimed = await take({ wait: 20, max_records: 10 }) as Claimed[];
    assertEquals([claimed.map(({ payload }) => textOf(payload)), await take()], [[data], []]);
    await world.python.call("group_ack", { ...jobs, offset: claimed[0]!.offset });
  }
  assertEquals((await first!.info())?.state, "completed");
}

const STEPS: readonly Step[] = [
  ["every group call works", everyCall],
  ["a returning member regains its claims", membersComeBack],
  ["a poll waits for a record", waits],
  ["delayed and keyed jobs come in order", worksOnJobs],
  ["workers continue after a broker kill", worksOnAfterAKill],
];

const [port] = await freePorts(1);

testInWorld(
  "the published client's consumer groups",
  { durable: true, env: { FELIX_QUIC_BIND: `127.0.0.1:${port}` } },
  STEPS,
);
