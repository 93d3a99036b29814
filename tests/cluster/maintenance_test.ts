// The calls of the maintenance simulation get their undisturbed answers through a rolling restart
// of three real servers. Only the simulation judges how late they are.

import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { CALL_ROWS, Caller } from "../simulation/maintenance/calls/caller.ts";
import { CACHES, fill, LONE, STREAMS } from "../simulation/maintenance/calls/row.ts";
import { moments } from "../simulation/maintenance/calls/scenario.ts";
import { isExcused } from "../simulation/maintenance/excuses.ts";
import { Random } from "../simulation/random.ts";
import { Machines } from "../support/clusters/machines.ts";
import { TEST_SEED } from "../support/seed.ts";

const IDS = [1, 2, 3];
/** The rows make dead letters on purpose. */
const logger = { debug() {}, info() {}, warn() {}, error() {} };

for (const transport of ["quic", "tcp"] as const) {
  Deno.test(`a rolling restart changes no answer, over ${transport}`, async () => {
    await using machines = await Machines.create({});
    await machines.launch(IDS);
    using admin = new AdminClient(machines.admin);
    for (const [name, shards] of Object.entries(STREAMS)) {
      await admin.streams.create({ name, shards });
    }
    for (const [name, shards] of Object.entries(CACHES)) {
      await admin.caches.create({ name, shards });
    }
    await using filler = await connect({ ...machines.admin, transport, logger });
    await filler.namespace(LONE).stream(LONE, { create: true }).routing();
    await machines.status();
    await fill(filler);

    const random = new Random(TEST_SEED);
    const caller = new Caller({
      connect: (options) => connect({ ...machines.admin, transport, logger, ...options }),
      random,
      lateMs: 60_000,
      crossingMs: 250,
      preparedAtOnce: 32,
    });
    await caller.learn(CALL_ROWS);
    for (const id of IDS) {
      await caller.during(`a restart of node-${id}`, {
        rows: CALL_ROWS,
        ...moments(random, 1000),
        async operation() {
          assertEquals(await machines.stop(id), 0);
          machines.start(id);
          await machines.status();
        },
      });
    }
    assertEquals(caller.differences.filter((each) => !isExcused(each)), []);
  });
}
