// Types the commands of docs/tasks.md in order, against two clusters of `felix cluster init`.

import { connect } from "@felix/client";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { launchWithStandby, WAIT } from "./standby.ts";

Deno.test("the everyday tasks work as typed", async () => {
  await using machines = await Machines.create();
  await launchWithStandby(machines);
  const { shell, folder } = machines;
  const page = await Deno.readTextFile(new URL("docs/tasks.md", REPOSITORY_ROOT));
  const blocks = shellBlocks(page).map(({ code }) =>
    code.replace("staging/", "standby/").replace(
      /^ *felix (?!.*--context)/gm,
      "$&--context prod/admin ",
    )
  );
  const typeNext = () => shell.type(blocks.shift()!);
  const inStandby = (line: string) => shell.type(`felix --context standby/admin ${line}`);

  await typeNext();
  assertMatch(await typeNext(), /placed/);
  assertMatch(await typeNext(), /LAG.*OLDEST_UNFINISHED/);
  await typeNext();
  assertMatch(await machines.felix("stream read imported --json"), /orders\.7\.placed/);

  await typeNext();
  assertMatch(await inStandby("stream read orders"), /placed/);
  await typeNext();
  assertMatch(await machines.felix("stream read orders-2"), /placed/);
  assertMatch(await machines.felix("group list orders-2"), /billing/);

  await machines.felix("credential create shop --allow stream.publish:orders");
  const credentials = `${folder}/shop.credentials.json`;
  await using service = await connect({ credentials });
  const orders = service.stream("orders");
  await assertRejects(() => orders.read({ shard: 0 }), Error, "stream.");
  await typeNext();
  await poll(() => orders.read({ shard: 0 }), WAIT);
  const leaked = JSON.parse(await Deno.readTextFile(credentials));
  await typeNext();
  await assertRejects(() => connect({ credentials: leaked }));
  await poll(() => orders.read({ shard: 0 }), WAIT);

  await machines.felix("cache create customer-keys");
  await machines.felix("cache put customer-keys 7 secret");
  await typeNext();
  assertEquals([await machines.felix("cache keys customer-keys"), blocks], ["", []]);
});
