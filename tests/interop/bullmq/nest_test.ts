// A NestJS application with `@nestjs/bullmq` and Bull Board, on Node, against three servers. It
// works through a kill of its queue's leader, and Bull Board's buttons work afterwards.

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { Machines } from "../../support/clusters/machines.ts";
import { poll } from "../../support/poll.ts";
import { pressButtons, tabOf } from "./nest_board.ts";
import { Application, installApplication } from "./nest_process.ts";

const SLOWLY = { everyMs: 250, deadlineMs: 120_000 };

Deno.test("NestJS and Bull Board work through a kill of the queue's leader", async (test) => {
  await using machines = await Machines.create();
  await installApplication(machines.folder);
  await machines.launch([1, 2, 3]);
  const env = { FELIX_CREDENTIALS_FILE: machines.admin.credentials };
  await using app = new Application(machines.folder, env);
  await app.listening();

  await test.step("jobs, retries, results and a scheduler outlast the leader", async () => {
    /** The ids of the acknowledged jobs, by their keys. */
    const acknowledged = new Map<string, string>();
    const add = async (key: string, data = {}, options = {}) => {
      const { id } = await app.ask("POST /mail", { data: { key, ...data }, options });
      acknowledged.set(key, encodeURIComponent(id));
    };
    const resultOf = (key: string) => app.ask(`GET /mail/${acknowledged.get(key)}`);
    const runsOf = async (key: string): Promise<number> => (await app.ask("GET /runs"))[key] ?? 0;
    const leaderOfMail = async (): Promise<string> => {
      const { shards } = JSON.parse(await machines.felix("shard list --json"));
      return shards.find(({ name }: { name: string }) => name === "mail").leader;
    };
    const leader = await leaderOfMail();

    await add("first");
    assertEquals(await resultOf("first"), { sent: "first" });
    await add("held", { isHeld: true });
    const awaited = resultOf("held").catch((error) => error);
    await add("retried", { failures: 2 }, { attempts: 5, backoff: 3000 });
    await poll(async () => await runsOf("held") > 0 && await runsOf("retried") > 0, SLOWLY);
    assert((await tabOf(app, "mail", "active")).counts.active > 0);
    await add("delayed", {}, { delay: 3000 });
    await Promise.all(Array.from({ length: 30 }, (_, at) => add(`before ${at}`)));

    await machines.kill(Number(leader.slice("node-".length)));
    // An add may fail during the outage; only an acknowledged one is a promise.
    let tries = 0;
    await poll(() => add(`during ${tries++}`).then(() => true), SLOWLY);
    await Promise.all(Array.from({ length: 30 }, (_, at) => add(`after ${at}`)));
    assertNotEquals(await leaderOfMail(), leader);
    const ticks = await runsOf("mail digest");

    // The new leader may give the held job to a second handler.
    await poll(async () => {
      await app.ask("POST /release");
      return await Promise.race([awaited, null]);
    }, { ...SLOWLY, what: "the result that was awaited before the kill" });
    assertEquals(await awaited, { sent: "held" });
    for (const key of acknowledged.keys()) assertEquals(await resultOf(key), { sent: key });
    assert(await runsOf("retried") >= 3);
    await poll(async () => await runsOf("mail digest") >= ticks + 2, { ...SLOWLY, what: "ticks" });
    const { counts, jobs } = await tabOf(app, "mail", "completed");
    assert(counts.completed > acknowledged.size);
    assertEquals([counts.failed, jobs.length], [0, 10]);
    for (const { id, data } of jobs) {
      const { job } = await app.ask(`GET /board/api/queues/mail/${encodeURIComponent(id)}`);
      assertEquals(job.returnValue, { sent: data.key });
    }
  });

  await pressButtons(app, test);
  await app.ask("POST /release");
  assertEquals(await app.stop(), 0);
});
