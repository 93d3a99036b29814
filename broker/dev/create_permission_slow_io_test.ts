// The development broker's admin API, asked with a broker token that may only create.

import { assertEquals } from "@std/assert";
import { DevBroker } from "../../tests/support/servers.ts";

Deno.test("a development broker lets a token create, but not read, change or delete", async () => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const { controlplanes: [url] } = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`));
  for (const kind of ["stream", "cache"]) {
    const token = await broker.mintToken([`${kind}.create:${kind}:t1/default/own`]);
    const ask = async (method: string, path: string, body?: object) => {
      const response = await fetch(`${url}/v1/tenants/t1/namespaces/default/${kind}s${path}`, {
        method,
        headers: { authorization: `Bearer ${token}` },
        ...body && { body: JSON.stringify(body) },
      });
      await response.body?.cancel();
      return response.status;
    };
    const statuses = [
      await ask("POST", "", { [kind]: "own" }),
      await ask("POST", "", { [kind]: "own" }),
      await ask("POST", "", { [kind]: "other" }),
      await ask("GET", "/own"),
      await ask("PATCH", "/own", {}),
      await ask("DELETE", "/own"),
    ];
    assertEquals(statuses, [201, 200, 401, 401, 401, 401], kind);
  }
});
