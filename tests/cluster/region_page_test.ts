// Types the commands of docs/losing-a-region.md between two clusters of three servers. The first is
// lost under load, and every workflow in the second must end with all of its effects.

import { connect } from "@felix/client";
import { assert, assertEquals, assertExists, assertLess } from "@std/assert";
import { freeBasePort, Machines } from "../support/clusters/machines.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";
import { poll, sleep } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { addOrder, checkShop, createShop, LONG_TIMEOUTS, runShop, WAIT } from "./shop.ts";
import { Relay } from "./standby.ts";

const PROD = [1, 2, 3];
const STANDBY = [4, 5, 6];
const ORDERS = 200;
const ORDER_EVERY_MS = 100;

/** When the region was lost, and when each order was acknowledged. */
interface Loss {
  readonly lostMs: number;
  readonly addedMs: readonly number[];
}

async function startStandby(machines: Machines, block: string): Promise<void> {
  const [init = "", server = ""] = block.replace(/ +#.*/g, "").split("\n");
  const hosts = STANDBY.map((id) => `127.0.0.${id}`).join();
  const port = await freeBasePort();
  await machines.shell.type(`${init.replace(/10\.\S+/, hosts)} --base-port ${port}`);
  for (const [index, id] of STANDBY.entries()) {
    await machines.install(id, `standby/node-${index + 1}`);
    machines.start(id, server.replace("standby/node-1", `prod/node-${id}`));
  }
  const status = "felix --context standby/admin cluster status";
  await poll(() => machines.shell.type(status), { ...WAIT, everyMs: 500 });
}

/** Adds orders, and kills every server of `prod` while their workflows run. */
async function loseUnderLoad(machines: Machines): Promise<Loss> {
  const credentials = `${machines.folder}/shop.credentials.json`;
  const client = await connect({ credentials, ...LONG_TIMEOUTS });
  const shop = runShop(client);
  try {
    const addedMs: number[] = [];
    while (addedMs.length < ORDERS) {
      await sleep(ORDER_EVERY_MS);
      await addOrder(client, addedMs.length);
      addedMs.push(Date.now());
    }
    const lostMs = Date.now();
    await Promise.all(PROD.map((id) => machines.kill(id)));
    return { lostMs, addedMs };
  } finally {
    // The workers would otherwise wait for the lost cluster to acknowledge their jobs.
    await Promise.allSettled([client.close({ drainMs: 0 }), shop[Symbol.asyncDispose]()]);
  }
}

/** The number of the newest backup that `backup list` shows as complete and of one moment. */
function newestWhole(listed: string): string {
  const number = [...listed.matchAll(/^ *(\d+) .* complete(?:, quick)?$/gm)].at(-1)?.[1];
  assertExists(number, listed);
  return number;
}

Deno.test("a lost region is restored by following docs/losing-a-region.md", async (test) => {
  const page = await Deno.readTextFile(new URL("docs/losing-a-region.md", REPOSITORY_ROOT));
  const blocks = shellBlocks(page).map(({ code }) => code);
  const [follow = "", setUp = "", list = "", restore = "", rotate = "", ...untyped] = blocks;
  assertEquals(untyped, []);
  await using machines = await Machines.create();
  const { shell, folder } = machines;
  await machines.launch(PROD);
  {
    await using admin = await connect({ ...machines.admin, ...LONG_TIMEOUTS });
    await createShop(machines, admin);
  }
  const allow = "--allow 'stream.publish,stream.subscribe:*' --allow cache.read,cache.write:status";
  await machines.felix(`credential create shop ${allow}`);
  await using follower = new Relay(machines, "", follow);
  await startStandby(machines, setUp);
  await poll(async () => newestWhole(await shell.type(list)), { ...WAIT, everyMs: 500 });

  const { lostMs, addedMs } = await loseUnderLoad(machines);
  assertEquals(await follower.stop(), 0, follower.log);
  const startedMs = Date.now();
  await shell.type(restore.replace("8124", newestWhole(await shell.type(list))));
  const restoreMs = Date.now() - startedMs;

  const credentials = `${folder}/shop.credentials.json`;
  const read = async (path: string) => JSON.parse(await Deno.readTextFile(path));
  const { ca, controlPlanes, brokers } = await read(`${folder}/standby/admin/credentials.json`);
  {
    const prepared = { ...await read(credentials), ca, controlPlanes, brokers };
    await using early = await connect({ credentials: prepared, ...LONG_TIMEOUTS });
    assertExists(await early.queue("orders").job("order-0").info());
  }
  await shell.type(rotate);
  await using client = await connect({ credentials, ...LONG_TIMEOUTS });
  const restored = await checkShop(client, ORDERS);
  assert(restored > 0, "no order was restored");
  // The backup ends after the last order that it has.
  const lossMs = lostMs - (addedMs[restored - 1] ?? 0);
  const lost = ORDERS - restored;
  const result = `lost at most ${(lossMs / 1000).toFixed(1)} s, with ${lost} of ${ORDERS} ` +
    `orders; the restore took ${(restoreMs / 1000).toFixed(1)} s`;
  // The bound is generous, since a busy machine slows the follower. The name reports the figures.
  await test.step(result, () => assertLess(lost, ORDERS / 2));
});
