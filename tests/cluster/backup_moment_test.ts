// Backups that a follower takes of three busy servers, one of which dies, are restored one after
// another. In each, every workflow must end with all of its effects (spec/backup.md §3.1).

import { connect } from "@felix/client";
import { assert } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";
import { addOrder, checkShop, createShop, LONG_TIMEOUTS, runShop, WAIT } from "./shop.ts";

const BACKUPS = 20;

/** Follows a busy cluster, and copies its backups to `moment-N`. Returns the number of orders. */
async function takeBackups(machines: Machines): Promise<number> {
  const { shell, folder } = machines;
  await machines.launch([1, 2, 3]);
  await using client = await connect({ ...machines.admin, ...LONG_TIMEOUTS });
  await createShop(machines, client);
  await using _shop = runShop(client);
  let added = 0;
  let isAdding = true;
  const adding = (async () => {
    for (; isAdding; added++) {
      await addOrder(client, added);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  })();
  adding.catch(() => {});
  const follow = "felix --context prod/admin backup create backups --follow --keep 2";
  await using _follower = shell.leave(`exec ${follow} --interval-ms 500`, `${folder}/log`);
  try {
    await poll(() => added > 5, WAIT);
    for (let taken = 0, last = 0; taken < BACKUPS; taken++) {
      if (taken === BACKUPS / 2) await machines.kill(3);
      last = await poll(async () => {
        const copy = `moment-${taken}`;
        await shell.type(`rm -rf ${copy}; flock backups/lock cp -r backups ${copy}`);
        const name = await shell.type(`ls ${copy}/backup-*.json | tail -1`);
        const { content } = JSON.parse(await Deno.readTextFile(`${folder}/${name.trim()}`));
        const isWhole = content.outdated.length === 0 && content.skewed === undefined;
        return isWhole && content.number > last && content.number as number;
      }, WAIT);
    }
  } finally {
    isAdding = false;
    await adding;
  }
  return added;
}

Deno.test("every workflow of a restored backup ends with all of its effects", async (t) => {
  await using machines = await Machines.create();
  const added = await takeBackups(machines);
  const counts: number[] = [];
  for (let at = 0; at < BACKUPS; at++) {
    await t.step(`backup ${at + 1}`, async () => {
      await machines.killAll();
      await machines.shell.type("rm -r prod machines");
      await machines.launch([1]);
      await machines.felix(`backup restore moment-${at}`);
      await using client = await connect({ ...machines.admin, ...LONG_TIMEOUTS });
      counts.push(await checkShop(client, added));
    });
  }
  assert(counts.at(-1)! > counts[0]!, "the backups were taken under load");
});
