// Open streams leave the token of a replaced secret, and no other provider is asked more often
// (spec/client.md §14).

import { assertEquals } from "@std/assert";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { sleep } from "../../tests/support/poll.ts";
import { connectTo } from "../testing/fixture.ts";
import { credentialTokens } from "./credentials.ts";

test("open streams move to a credential's new secret, which costs one exchange", async () => {
  const file = {
    ...{ name: "shop", tenant: "t1", secret: "old" },
    ...{ controlPlanes: ["http://127.0.0.1:1"], brokers: [] },
  };
  const exchanged: string[] = [];
  const token = credentialTokens(file, "felix-broker", (_, init) => {
    exchanged.push(JSON.parse(init!.body as string).secret);
    return Promise.resolve(Response.json({ felix_token: exchanged.at(-1) }));
  });
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { token });
  const write = () =>
    Promise.all([client.stream("orders").publish("x"), client.cache("sessions").put("k", "v")]);
  const streams = (token: string) => broker.auths.filter((auth) => auth.token === token).length;
  await write();
  await sleep(60_000);
  await write();
  const before = streams("old");
  file.secret = "new";
  await sleep(7000);
  await write();
  assertEquals([exchanged, streams("old"), streams("new")], [["old", "new"], before, 2]);
});

test("a program's own provider is not asked while its token is valid", async () => {
  let asked = 0;
  const token = { token: () => Promise.resolve(`token-${++asked}`), invalidate() {} };
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { token });
  await client.stream("orders").publish("x");
  const before = asked;
  await sleep(30_000);
  assertEquals(asked, before);
});
