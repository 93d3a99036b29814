// Runs the guides' recipes for programs against `felix server`: the credentials of each role in
// docs/permissions.md, and the Python client of docs/cluster.md beyond the life of its first token.

import { connect } from "@felix/client";
import { AuthError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { ensurePython } from "../interop/venv.ts";
import { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

const TOKEN_SECONDS = 10;
/** Brokers accept a token for another minute. */
const OUTLASTING_SECONDS = TOKEN_SECONDS + 65;

function codeOf(page: string, language: string): string {
  const text = Deno.readTextFileSync(new URL(page, REPOSITORY_ROOT));
  return text.split(`\`\`\`${language}\n`)[1]!.split("```")[0]!;
}

Deno.test("the guides' credentials", async (test) => {
  await using machines = await Machines.create();
  await machines.launch([1], { env: `FELIX_EXCHANGE_TOKEN_TTL_SECONDS=${TOKEN_SECONDS}` });
  const commands = codeOf("docs/permissions.md", "bash");
  await machines.shell.type(`export FELIX_CONTEXT=prod/admin\n${commands}`);

  await test.step("let each role do its own work, and not that of another", async () => {
    const connectAs = (role: string) =>
      connect({ credentials: `${machines.folder}/${role}.credentials.json` });
    await using producer = await connectAs("producer");
    await using worker = await connectAs("worker");
    await using reader = await connectAs("reader");
    await using operator = await connectAs("operator");
    await producer.stream("orders").publish("placed");
    const { id } = await producer.queue("mail").add("ada", { attempts: 1 });
    let runs = 0;
    await using _working = worker.queue("mail").work(async (job) => {
      await job.step("render", () => worker.cache("pages").put("ada", "hello"));
      if (++runs === 1) throw new Error("the first run fails");
      return "sent";
    }, { onError() {} });
    await poll(async () => (await reader.queue("mail").counts()).dead === 1);
    await assertRejects(() => worker.queue("mail").retryDead(), AuthError);
    assertEquals(await operator.queue("mail").retryDead(), 1);
    assertEquals(await reader.queue("mail").job(id).result(), "sent");
    assertEquals((await reader.stream("orders").read()).records[0]!.text(), "placed");
    await operator.queue("mail").pause();
    await assertRejects(() => producer.queue("mail").counts(), AuthError);
    await assertRejects(() => worker.queue("mail").add("eve"), AuthError);
    await assertRejects(() => reader.stream("orders").publish("paid"), AuthError);
  });

  await test.step("keep the Python client working when its first token expires", async () => {
    await machines.felix("credential create shop --allow stream.publish:orders");
    const lines = codeOf("docs/cluster.md", "python").trim().split("\n");
    const loop = [`for _ in range(${OUTLASTING_SECONDS}):`, "  time.sleep(1)", `  ${lines.at(-1)}`];
    const program = ["import time", ...lines, ...loop, 'print("done")'].join("\n");
    await Deno.writeTextFile(`${machines.folder}/shop.py`, program);
    const path = `PYTHONPATH='${REPOSITORY_ROOT.pathname}examples/python'`;
    assertEquals(
      await machines.shell.type(`${path} '${await ensurePython()}' -B shop.py`),
      "done\n",
    );
  });
});
