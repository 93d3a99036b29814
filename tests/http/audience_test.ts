// HTTP users with tokens of their own share the connections between three servers, without sharing
// permissions, quotas or delays.

import { assert, assertEquals } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { Audience, openFiles } from "./audience.ts";

Deno.test("an HTTP user costs one socket, and misses nothing when a server is killed", async () => {
  await using machines = await Machines.create();
  // With these limits, the users fit only if each is counted separately, on many connections.
  const limits = "FELIX_MAX_SUBSCRIPTIONS_PER_CONN=32 FELIX_PRINCIPAL_MAX_SUBSCRIPTIONS=6";
  await using audience = await Audience.launch(machines, limits);
  await audience.publish(1);
  await audience.join(3);

  // Readers that stop reading delay no other, though they share its connections.
  const token = await audience.client.createToken({ subject: "slow", allow: ["stream.read:news"] });
  const stalled = await Promise.all(
    [0, 1, 2].map((number) => audience.request({ token, lastId: "" }, number)),
  );
  await audience.publish(40, { padding: "x".repeat(250_000) });
  await audience.caughtUp();
  for (const { body } of stalled) await body!.cancel();

  if (Deno.build.os === "linux") {
    const before = openFiles(machines);
    await audience.join(150);
    const each = (openFiles(machines) - before) / 150;
    assert(each < 1.6, `${each} sockets for each user`);
  }

  const writer = await audience.client.createToken({ subject: "w", allow: ["stream.append:news"] });
  for (const number of [0, 1, 2]) {
    const response = await audience.request({ token: writer, lastId: "" }, number);
    assertEquals([response.status, (await response.json()).code], [403, "forbidden"]);
  }

  const publishing = audience.publish(20, { pauseMs: 100 });
  await machines.kill(1);
  await publishing;
  await audience.caughtUp();
});
