// Generated sequences of BullMQ calls on Redis and on Felix. Rule: both give the same results, jobs
// and events, up to the differences in docs/bullmq.md. `BULLMQ_SEEDS=N` runs more sequences, and
// `BULLMQ_SEED=N` sets the first.

import type { FelixClient } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { findProgram, startRedis } from "../../bench/load/peer_servers.ts";
import { ReplicatedCluster } from "../../cluster/replication/replicated_cluster.ts";
import { Random } from "../../simulation/random.ts";
import { connectTo } from "../../support/dev_client.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { FLOW_SCENES, interruptedFlows } from "./flow_scenes.ts";
import { bullmq, ioredis } from "./library.ts";
import { Difference, Program } from "./program.ts";
import { SCENES, Stage } from "./scenes.ts";
import { Side } from "./side.ts";

// ioredis leaves the timer of a forced disconnect running.
Deno.test.sanitizer({ ops: false, resources: false });

const ADAPTERS = new URL("client/adapters/", REPOSITORY_ROOT);
const DECLARED = [1, 10, 100];
const UNDECLARED = [1, 2, 7, 8, 100, 101, 102, 9000, 2_097_151];
/** A fault, a text in `adds.ts`, its replacement, and a seed that shows the fault. */
const MUTANTS = [
  ["priorities are inverted", "priority: native", "priority: Math.abs(native)", 1],
  ["a jobId is not looked up", "this.#queue.find(jobId)", "undefined", 4],
] as const;

async function compare(
  name: string,
  seed: number,
  port: number,
  client: FelixClient,
  backend = bullmqBackend,
): Promise<void> {
  const random = new Random(seed);
  const priorities = [[0], UNDECLARED, DECLARED, UNDECLARED][seed % 4]!;
  const workerOpts = {
    ...random.chance(0.3) && { removeOnComplete: { count: random.below(3) } },
    ...random.chance(0.3) && { removeOnFail: { count: random.below(3) } },
  };
  const factory = backend(client, {
    ...priorities === DECLARED && { priorities: { [name]: DECLARED } },
    timeoutMs: 30_000,
  });
  const connection = { host: "127.0.0.1", port };
  await using resources = new AsyncDisposableStack();
  const redis = resources.adopt(new ioredis.Redis(connection), (redis) => redis.quit());
  const onRedis = resources.use(new Side(name, connection, bullmq.createRedisBackend, workerOpts));
  const onFelix = resources.use(new Side(name, {}, factory, workerOpts));
  await Promise.all([onRedis.ready(), onFelix.ready()]);
  await new Program(random, [onRedis, onFelix], redis, priorities).run();
}

/** Plays every scene on both sides at once, with the options of the guide. */
async function compareScenes(
  scenes: typeof SCENES | typeof FLOW_SCENES,
  seed: number,
  port: number,
  client: FelixClient,
): Promise<void> {
  const play = (backend: () => unknown) =>
    Promise.all(
      Object.entries(scenes).map(async ([name, scene]) => {
        await using stage = new Stage(`${name}-${seed}`, { host: "127.0.0.1", port }, backend);
        return [name, await scene(stage, new Random(seed)).catch(String)];
      }),
    );
  const [onRedis, onFelix] = await Promise.all([
    play(() => bullmq.createRedisBackend),
    play(() => bullmqBackend(client, { create: { retentionMs: 7 * 86_400_000 } })),
  ]);
  assertEquals(onFelix, onRedis);
  assertEquals(onRedis.filter(([, seen]) => typeof seen === "string"), []);
}

/** Loads a copy of the backend in which `text` is replaced. */
async function mutant(text: string, replacement: string): Promise<typeof bullmqBackend> {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${folder}/bullmq`);
    const parts = await Array.fromAsync(Deno.readDir(new URL("bullmq", ADAPTERS)));
    for (const path of ["bullmq.ts", ...parts.map(({ name }) => `bullmq/${name}`)]) {
      const url = new URL(path, ADAPTERS);
      const resolved = (name: string) =>
        name.startsWith("@") ? import.meta.resolve(name) : new URL(name, url);
      let source = (await Deno.readTextFile(url))
        .replace(/(?<=from ")(?:\.\.\/|@felix\/)[^"]+/g, (name) => `${resolved(name)}`);
      if (path === "bullmq/adds.ts") {
        assert(source.includes(text), `${path} no longer has ${text}`);
        source = source.replace(text, replacement);
      }
      await Deno.writeTextFile(`${folder}/${path}`, source);
    }
    return (await import(`file://${folder}/bullmq.ts`)).bullmqBackend;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test({
  name: "BullMQ behaves on Felix as on Redis",
  // Only CI must have Redis.
  ignore: findProgram("redis-server") === null && Deno.env.get("CI") === undefined,
  async fn(test) {
    await using redis = await startRedis(null);
    assert(redis !== null, "redis-server is not on the PATH");
    const first = Number(Deno.env.get("BULLMQ_SEED") ?? 1);
    const length = Number(Deno.env.get("BULLMQ_SEEDS") ?? 4);
    const seeds = Array.from({ length }, (_, at) => first + at);
    const streams = [...seeds.map((seed) => `seed-${seed}`), "mutant-1", "mutant-2"]
      .flatMap((name) => [name, `${name}-scheduled`])
      .concat(
        seeds.flatMap((seed) =>
          Object.keys({ ...SCENES, ...FLOW_SCENES }).map((name) => `${name}-${seed}`)
        ),
      )
      .flatMap((name) => name.includes("Flows") ? [name, `${name}-other`] : name)
      .map((
        name,
      ) => ({ name, durable: true, creation: 7 }));
    const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
    await using broker = await DevBroker.start({ durable: true, catalog });
    await using client = await connectTo(broker);
    for (const seed of seeds) {
      const run = () => compare(`seed-${seed}`, seed, redis.port, client);
      await test.step(`BULLMQ_SEED=${seed}`, run);
      for (const [name, scenes] of Object.entries({ scenes: SCENES, flows: FLOW_SCENES })) {
        const play = () => compareScenes(scenes, seed, redis.port, client);
        await test.step(`BULLMQ_SEED=${seed}, ${name}`, play);
      }
    }
    for (const [at, [fault, text, replacement, seed]] of MUTANTS.entries()) {
      await test.step(`the comparison fails if ${fault}`, async () => {
        const backend = await mutant(text, replacement);
        const run = () => compare(`mutant-${at + 1}`, seed, redis.port, client, backend);
        await assertRejects(run, Difference);
      });
    }
  },
});

Deno.test({
  name: "flows end as on Redis although a leader is killed",
  // Only CI must have Redis.
  ignore: findProgram("redis-server") === null && Deno.env.get("CI") === undefined,
  async fn() {
    await using redis = await startRedis(null);
    assert(redis !== null, "redis-server is not on the PATH");
    await using cluster = await ReplicatedCluster.start();
    for (const name of ["flows", "flows-other"]) await cluster.createStream(name);
    await using client = await cluster.connect();
    const play = async (backend: () => unknown, fails: () => unknown) => {
      await using stage = new Stage("flows", { host: "127.0.0.1", port: redis.port }, backend);
      return await interruptedFlows(
        stage,
        new Random(Number(Deno.env.get("BULLMQ_SEED") ?? 1)),
        fails,
      );
    };
    const leader = await cluster.leaderOf("flows");
    assertEquals(
      await play(() => bullmqBackend(client, { timeoutMs: 30_000 }), () => leader.kill()),
      await play(() => bullmq.createRedisBackend, () => {}),
    );
  },
});
