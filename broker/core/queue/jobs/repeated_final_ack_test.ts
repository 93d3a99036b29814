// A worker repeats a request whose answer it did not get. If that request ended a final run, and
// the job has been retried since, it must not end the run of the next ending (spec/jobs.md §13).

import { assertEquals } from "@std/assert";
import { groupTest, type GroupWorld, PLAIN_POLL, resultOf } from "../testing/group_fixture.ts";
import { addNumbered, claim } from "../testing/job_fixture.ts";

const FINAL = "workers.end";

async function claimFinal(world: GroupWorld) {
  const group = world.group(FINAL);
  const worker = { id: 2, token: group.nextToken(), free: Infinity, isDurable: true };
  const [record] = await group.poll({ ...PLAIN_POLL, worker });
  return record && { ...record, token: worker.token };
}

for (const request of ["ack", "deadLetter"] as const) {
  groupTest(`a repeated ${request} does not end the next ending's final run`, 0, async (world) => {
    await world.groups.finals.enable("workers");
    await addNumbered(world, 1);
    await claim(world, 1);
    await world.group().deadLetter({ offset: 0 }, "broken");
    const first = (await claimFinal(world))!;
    const send = () => resultOf(() => world.group(FINAL)[request](first));
    assertEquals(await send(), "ok");
    await world.groups.actions.redrive(world.group(), 0);
    await send();
    await claim(world, 1);
    await world.group().ack({ offset: 0 });
    const second = await claimFinal(world);
    assertEquals(second?.ending?.state, "completed");
    await world.group(FINAL).nack(second!, 0);
    await send();
    const third = await claimFinal(world);
    assertEquals(third?.attempts, 2);
    await world.restart();
    await world.group(FINAL).ack(third!);
    assertEquals(await claimFinal(world), undefined);
  });
}
