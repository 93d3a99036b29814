// Deleting a group asks for confirmation, and requires `--yes` if it has active consumers.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { connectTo } from "../../client/testing/fixture.ts";
import type { CommandHost } from "../host.ts";
import { runCommand } from "../run_command.ts";
import { socketBroker } from "../../client/testing/socket_broker.ts";

Deno.test("deleting a group with active consumers requires --yes", async () => {
  await using broker = await socketBroker();
  broker.memory.fill("orders", ["a", "b"]);
  await using client = await connectTo(broker);
  const caFile = await Deno.makeTempFile();
  await Deno.writeTextFile(caFile, broker.socket.ca);
  const printed: string[] = [];
  const host: CommandHost = {
    environment: {
      FELIX_BROKERS: broker.address,
      FELIX_AUTH_TENANT: "t1",
      FELIX_AUTH_TOKEN: "a-token",
      FELIX_SERVER_NAME: "localhost",
      FELIX_CA_FILE: caFile,
    },
    isOutputTerminal: true,
    isInputTerminal: true,
    out: (text) => void printed.push(String(text)),
    err: (text) => void printed.push(text),
    confirm: (question) => printed.push(question) > 0,
    readFile: () => Promise.reject(Object.assign(new Error("none"), { code: "ENOENT" })),
    writePrivateFile: () => Promise.resolve(),
    async *read() {},
  };
  const remove = async (...flags: string[]): Promise<number> => {
    printed.length = 0;
    return await runCommand(host, ["group", "rm", "orders", "g", ...flags]);
  };
  const [claim] = await client.group("orders", "g").poll({ maxRecords: 1 });
  assertEquals(await remove(), 2);
  assertStringIncludes(printed.join(), "g is in use: 1 of its records");
  assertStringIncludes(printed.join(), "--yes");
  assertEquals(await remove("--yes"), 0);
  await client.group("orders", "g").poll({ maxRecords: 1 }).then(([again]) => again!.ack());
  assertEquals([claim!.settled, await remove()], [false, 0]);
  assertStringIncludes(printed[0]!, "Remove the group g of orders");
  await Deno.remove(caFile);
});
